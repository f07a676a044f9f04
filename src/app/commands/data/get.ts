import { historyValue, historyValues } from '../../../cluster/client/manual-history.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { keyRulesOf } from '../../../cluster/client/mode-rules.ts';
import { snapshotToSelect, selectNodes } from '../../../cluster/client/selectors.ts';
import {
  selectorOf,
  asksLeader,
  policyWords,
  refusePolicy,
} from '../../../cluster/client/session/read-policy.ts';
import type { SessionRead, SessionReadOptions } from '../../../cluster/client/session/contract.ts';
import { siblingsIn, valueIn, resultAs } from '../../../cluster/client/node-connection.ts';
import { count } from '../../../lib/text.ts';
import { nodeList, type NodeId, compareNodes } from '../../../replication/node-id.ts';
import { positionView, type PositionView } from '../../../replication/log/position-view.ts';
import { nameVersion, type Version } from '../../../replication/requests/request.ts';
import { levelOf } from '../../../replication/requests/levels.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { defineCommand, type DocumentResult } from '../../cli/command.ts';
import {
  describeHolders,
  describeHoldersBriefly,
  holderFields,
  listParticipants,
} from '../shared/holders.ts';
import { regionOption, withUser, viewAnswerPosition } from '../shared/key-value.ts';
import { keyArg } from '../shared/values.ts';
import { completesRead } from '../../cli/cluster-words.ts';
import { withCompletion, text, nodeOption } from '../../cli/params.ts';
import { listReadNotes, chooseReadPolicy } from './read-options.ts';
import { refuseReplicaOptions, replicaOptions } from '../shared/replica-options.ts';
import { guaranteeNotes, sessionOptions } from '../shared/session-options.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import { quoted } from '../../text/quoted.ts';
import { table, type TableCell } from '../../text/table.ts';
import type { Session } from '../../../cluster/client/session.ts';
import { isBrief, type Style } from '../../../lib/style.ts';

export const getCommand = defineCommand({
  name: 'get',
  summary: 'print the value of a key',
  notes: [
    'In leaderless mode, a key can have several concurrently written values (siblings). The command prints one per line. The coordinator reads from `--r` replicas of the key. CouchDB responds even if it reaches fewer.',
    'A follower may return a stale value. Standard error shows which node responded, its log position, and whether it is lagging.',
    'If the key does not exist, the command prints nothing on standard output and exits with 0; `--json` has `"found":false`.',
    '`--read`: with --as, `follower` and `any` use the nodes round-robin. Without it they choose one at random, or with --seed always the same one. `sticky` always uses the same node for the same user. `leader-for:1m` reads from the leader for one minute after the user writes, then from a follower.',
    'The setting `read-level` applies to reads on the leader, and to `--at`: with `barrier`, a follower or a deposed leader rejects the read. A node that `--read` chooses always returns its local value.',
    ...guaranteeNotes,
    'If a replica does not yet have the entries that a guarantee needs, the command waits there (`--wait`), then tries another replica, and finally the leader. If the entries are lost, the output says so, and the session continues without them.',
  ],
  args: { key: keyArg },
  options: {
    read: withCompletion(
      completesRead,
      text(
        'WHERE',
        `${policyWords.join(', ')}, or a node; by default, the leader, or the nearest node if there is no leader`,
      ),
    ),
    at: nodeOption('read only from this node, subject to --read-level'),
    ...replicaOptions,
    region: regionOption,
    ...sessionOptions,
  },
  mainOptions: ['read', 'as', 'guarantee', 'region', 'r', 'all'],
  examples: [
    { run: 'replab get x', does: 'read x, from the leader if there is one' },
    { run: 'replab get x --read follower --json', does: 'read from a follower, and show its position' },
    {
      run: 'replab get x --read n2',
      does: 'read from n2 (in leaderless mode, n2 coordinates the read)',
    },
    { run: 'replab get x --read nearest --region eu', does: 'read from a node in eu, if one responds' },
    { run: 'replab get x --r 1 --replicas n3', does: 'read only what n3 has (leaderless)' },
    { run: 'replab get x --all', does: 'show the versions that each replica has (leaderless)' },
    {
      run: 'replab get x --as alice --guarantee read-your-writes --read follower',
      does: "read from a follower that has all of alice's writes",
    },
  ],
  async run(context, { args, options }) {
    const policy = chooseReadPolicy('get', options);
    if (options.all && options.r !== null)
      throw usageError('get', '--all asks every replica, so leave out --r.');
    return withUser(context, options, async ({ session, history, cluster }) => {
      refuseReplicaOptions({ r: options.r, replicas: options.replicas, all: options.all }, cluster);
      if (policy !== null) refusePolicy(policy, cluster);
      // The one snapshot that the command needs: it shows which nodes can answer, and how far the leader's log goes.
      const needsNone = policy === null || asksLeader(policy);
      const snapshot =
        needsNone && options.replicas === null
          ? null
          : await snapshotToSelect([options.replicas, selectorOf(policy)], cluster);
      const replicas = options.replicas === null ? null : selectNodes([options.replicas], snapshot!, context);
      const asked: SessionReadOptions = {
        withinMs: context.timeoutMs,
        // A named replica itself is asked: another node could still suspect it.
        ...(replicas === null ? {} : { policy: { kind: 'node', selector: replicas[0]! } }),
        ...(policy === null ? {} : { policy }),
        ...(snapshot === null ? {} : { snapshot }),
        parts: {
          ...(options.r === null ? {} : { level: options.r }),
          ...(replicas === null ? {} : { replicas }),
        },
      };
      if (options.all) return showVersions(session, args.key, asked);
      context.progress(`waiting for the value of ${args.key}`);
      const read = await history.record(
        { f: 'read', key: args.key, value: null },
        () => session.read({ kind: 'get', key: args.key }, asked),
        (done) => ({
          type: 'ok',
          value: historyValues(siblingsIn(done)) ?? historyValue(valueIn(done)),
          node: done.node,
          replicas: listParticipants(done),
          readAt: cluster.kind.rules.hasCommonLog ? formatPosition(done.at) : undefined,
        }),
      );
      const siblings = siblingsIn(read);
      const reader = { session, cluster, warning: await warnOfOldData(read, cluster, snapshot, options) };
      return siblings === null
        ? oneValue(args.key, read, reader)
        : allValues(args.key, read, reader, siblings, replicas);
    });
  },
});

interface Reader {
  readonly session: Session;
  readonly cluster: ClusterConnection;
  readonly warning: readonly string[];
}

/** One clause if the node is known to lack writes, else none. `fresh`: a snapshot from just before the read. */
async function warnOfOldData(
  read: SessionRead,
  cluster: ClusterConnection,
  fresh: Snapshot | null,
  { r, replicas }: Readonly<Record<'r' | 'replicas', string | null>>,
): Promise<readonly string[]> {
  const { leader, regional, answersBelowQuorum } = cluster.kind.rules;
  // The read may have waited until its node noticed a cut, so only a later snapshot shows that.
  if (answersBelowQuorum && replicas === null)
    return warnOfQuorum(await cluster.freshSnapshot(), read.node, r);
  if (regional === undefined) return [(fresh && leader?.ahead(read, fresh)) ?? []].flat();
  const outage = regional.describeOutage(fresh ?? (await cluster.recentSnapshot()), read.node);
  if (outage !== null) return [outage];
  const behind = fresh?.nodes.find(({ id }) => id === read.node)?.behind ?? 0;
  return behind === 0 ? [] : [`it lacked ${count(behind, regional.nameBehindUnit(fresh!))} just before`];
}

function warnOfQuorum({ nodes, options }: Snapshot, node: NodeId, level: string | null): readonly string[] {
  const r = levelOf(level ?? options['r'] ?? 'quorum', nodes.length)!;
  const reach = nodes.length - (nodes.find(({ id }) => id === node)?.suspects?.length ?? 0);
  return reach < r
    ? [`it reaches only ${reach} of the ${r} replicas that the read asks for, so the answer may be old`]
    : [];
}

function oneValue(key: string, read: SessionRead, reader: Reader): DocumentResult {
  const { cluster, warning } = reader;
  const value = valueIn(read);
  const hasPosition = read.at.index > 0 && cluster.kind.rules.regional === undefined;
  const shard = cluster.spec.shards === 1 ? '' : `, shard ${read.shard}`;
  // With a common log, the warning names the position of the leader, and a brief text has no positions.
  const briefWarning = cluster.kind.rules.hasCommonLog
    ? warning.map(() => 'the leader has a newer log')
    : warning;
  const describeSource = (style: Style): string =>
    hasPosition && !isBrief(style)
      ? `${read.node} at ${positionView(read.at).text}${shard}`
      : `${read.node} answered`;
  return {
    kind: 'document',
    json: jsonOf(key, read, reader, { found: value !== null, value }),
    text: () => value ?? '',
    exact: true,
    note: (style) => {
      const clauses = [
        describeSource(style),
        ...(isBrief(style) ? briefWarning : warning),
        ...listReadNotes(read, style),
      ];
      return value === null ? describeMissing(key, '', clauses, style) : clauses.join('; ');
    },
  };
}

/** `whose` names the replicas that say so. A brief text calls a missing value "nothing", as the picture does. */
function describeMissing(key: string, whose: string, clauses: readonly string[], style: Style): string {
  if (isBrief(style)) return `nothing\n${[whose, ...clauses].filter((one) => one !== '').join('; ')}`;
  return [`${escapeControls(key)} does not exist ${whose}`.trimEnd(), ...clauses].join('; ');
}

/** The result in a mode in which a key can have several values. */
function allValues(
  key: string,
  read: SessionRead,
  reader: Reader,
  siblings: readonly string[],
  replicas: readonly NodeId[] | null,
): DocumentResult {
  const { cluster, warning } = reader;
  const { node, copies } = read;
  const { regional, answersBelowQuorum, keepsRevisions } = cluster.kind.rules;
  const isCounted = !answersBelowQuorum || replicas !== null;
  const of = replicas?.length ?? keyRulesOf(cluster).replicas;
  const from =
    replicas?.length === copies
      ? nodeList(replicas)
      : `${copies} of ${count(of, 'replica')}${describeHolders(holderFields(read, cluster.spec))}`;
  const holders =
    replicas?.length === copies ? null : describeHoldersBriefly(holderFields(read, cluster.spec));
  const describeSource = (style: Style): string => {
    if (from === node || regional !== undefined || !isCounted) return `${node} answered`;
    return isBrief(style) && holders !== null && of > 1 ? `from ${holders}` : `${node} read from ${from}`;
  };
  const winner = keepsRevisions ? '; the last one wins by its revision' : '';
  // Other replicas may have a value, and one of these may have a value that was deleted on another.
  const whose = replicas === null ? '' : `according to ${nodeList(replicas)}`;
  return {
    kind: 'document',
    json: jsonOf(key, read, reader, {
      found: siblings.length > 0,
      value: valueIn(read),
      values: siblings,
      context: read.context ?? null,
      copies: isCounted ? copies : null,
      of,
    }),
    text: () => siblings.join('\n'),
    exact: true,
    note: (style) => {
      const clauses = [
        ...(siblings.length < 2
          ? []
          : [`${siblings.length} values, written without knowledge of each other${winner}`]),
        ...(siblings.length === 0 && from === node ? [] : [describeSource(style)]),
        ...warning,
        ...listReadNotes(read, style),
      ];
      return siblings.length === 0 ? describeMissing(key, whose, clauses, style) : clauses.join('; ');
    },
  };
}

/** The fields of the answer that describe the key. */
interface Shown {
  readonly found: boolean;
  readonly value: string | null;
  readonly values?: readonly string[];
  /** Names the versions that the answer shows. */
  readonly context?: string | null;
  /** Null: the server does not say how many replicas have answered. */
  readonly copies?: number | null;
  readonly of?: number;
}

function jsonOf(key: string, read: SessionRead, { session, cluster }: Reader, shown: Shown) {
  const { node, shard, role, at, lost, waited, moved, home, indeterminate } = read;
  return {
    schema: 'replab.get/1',
    cluster: cluster.name,
    key,
    ...shown,
    ...holderFields(read, cluster.spec),
    node,
    shard,
    role,
    at: viewAnswerPosition(cluster, at),
    as: session.as,
    waited,
    moved,
    home,
    lost,
    indeterminate,
  };
}

/** `get --all`: shows the versions of a key that each replica has. */
async function showVersions(
  session: Session,
  key: string,
  options: SessionReadOptions,
): Promise<DocumentResult> {
  const answered = await session.read({ kind: 'versions', key }, options);
  const replicas = resultAs('replicas', answered).replicas.toSorted((a, b) => compareNodes(a.node, b.node));
  const listRows = (style: Style): readonly (readonly TableCell[])[] =>
    replicas.flatMap(({ node, versions }): readonly (readonly TableCell[])[] => {
      if (versions === null) return [[node, '?', { text: 'no answer', paint: 'caution' }]];
      if (versions.length === 0) return [[node, '-', { text: 'none', paint: 'dim' }]];
      return versions.map((version) => [
        node,
        isBrief(style) || version.revision !== undefined ? nameVersion(version) : formatPosition(version.at),
        version.value === null ? { text: 'deleted', paint: 'dim' } : quoted(version.value),
      ]);
    });
  const silent = replicas.find(({ versions }) => versions === null);
  const seen = answered.context?.split('/')[1] ?? '-';
  const vector = seen === '-' ? '' : `; together they have seen the writes up to {${seen}}`;
  const hasLosers = replicas.some(({ versions }) => versions?.[1]?.revision !== undefined);
  const winner = hasLosers ? '; at each node, the last revision wins' : '';
  const json = {
    schema: 'replab.versions/1',
    key,
    node: answered.node,
    replicas: replicas.map(({ node, versions }) => ({
      node,
      versions: versions?.map(viewVersion) ?? null,
    })),
  };
  return {
    kind: 'document',
    json,
    text: (style) => table(['NODE', 'VERSION', 'VALUE'], listRows(style), style),
    note: () =>
      `${answered.node} asked the replicas${vector}${winner}${silent === undefined ? '' : `; if ${silent.node} runs behind a fault, --at ${silent.node} asks from the other side`}`,
  };
}

interface VersionView {
  /** Null on a server with revisions. */
  readonly at: PositionView | null;
  readonly revision?: string;
  readonly value: string | null;
}

function viewVersion({ at, value, revision }: Version): VersionView {
  return revision === undefined
    ? { at: positionView(at), value }
    : { at: null, revision: revision.id, value };
}

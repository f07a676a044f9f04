import { withCluster } from '../shared/with-cluster.ts';
import { conditions, conditionIn, type ConditionName } from '../../../modes/conditions.ts';
import { awaitSentinels, describeStaleSentinels } from '../../../modes/single-leader/client/sentinels.ts';
import type { ClientKind } from '../../../cluster/client/client-rules.ts';
import { snapshotToSelect, selectNodes, checkedShard } from '../../../cluster/client/selectors.ts';
import { findingTrouble, lagTrouble, troubleIn } from '../../../cluster/client/trouble.ts';
import { waitFor } from '../../../cluster/client/wait-for.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { formatDuration, parseDuration } from '../../../lib/duration.ts';
import { someOf } from '../../../lib/text.ts';
import { ofShard } from '../../../model/shard-view.ts';
import { describeSilence, listSilent, listSilentWriters, type Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { defineCommand } from '../../cli/command.ts';
import { integerOr, requiredChoice, several, withCompletion } from '../../cli/params.ts';
import { nodeWords } from '../../cli/cluster-words.ts';
import type { Completes } from '../../cli/completes.ts';
import { runWaitWrites } from './wait-writes.ts';
import { shardOption } from '../shared/shards.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { unmet, type Unmet, type WaitTarget } from '../../../cluster/client/condition.ts';
import { advise, decodeAdvice } from '../../../lib/advice.ts';
import { describeLimit, type ErrorFacts } from '../../../cluster/control/errors/facts.ts';

/** `writes` is judged by the history of a load, and the others by snapshots. */
const allConditions = {
  ...conditions,
  writes: { summary: 'the running load has a new acknowledged write in each region of its clients' },
};
const names = Object.keys(allConditions) as readonly (keyof typeof allConditions)[];
const nodesUnlessWrites: Completes = {
  kind: 'words',
  separators: ',',
  words: (known, before) =>
    nodeWords.kind === 'words' && !before.includes('writes') ? nodeWords.words(known, before) : [],
};
const awaitsData: readonly ConditionName[] = ['caught-up', 'converged', 'handed-off', 'moved'];

/**
 * How long `wait` awaits a round of probes that is still running at `--timeout`. The CLI aborts a command 500 ms after
 * that time, with an error that cannot name the cause, and one slow node delays a round by as much.
 */
const graceMs = 200;

export const waitCommand = defineCommand({
  name: 'wait',
  summary: 'wait until the cluster meets a condition',
  notes: [
    'replab polls all nodes until the condition is true, and exits with 5 after --timeout. Faults do not affect polling.',
    '`caught-up`, `leader` and `converged` are not true while the responding leader is a deposed one, or while only nodes that are down have the newest epoch.',
    '`wait writes LIMIT` waits for at most LIMIT, and exits with 0 even then. Its JSON has `recovered`.',
    `Conditions:\n${Object.entries(allConditions)
      .map(([name, row]) => `  ${name}\n      ${row.summary}`)
      .join('\n')}`,
  ],
  args: {
    condition: requiredChoice('CONDITION', names.join(', '), names),
    nodes: withCompletion(
      nodesUnlessWrites,
      several('NODE', 'the nodes that must meet the condition, or selectors; after `writes`, a LIMIT', false),
    ),
  },
  options: {
    shard: shardOption('check only this shard; the default is all shards'),
    after: integerOr('also wait for the event with this number', 0, Number.MAX_SAFE_INTEGER, 0),
  },
  examples: [
    { run: 'replab wait caught-up --timeout 10s', does: 'wait until every follower has caught up' },
    { run: 'replab wait leader n1', does: 'wait until n1 is the leader' },
    { run: 'replab wait converged', does: 'wait until all nodes have the same data' },
  ],
  waitMs: ({ args }) => (args.condition === 'writes' ? (parseDuration(args.nodes.join(' ')) ?? 0) : 0),
  run: (context, { args: { condition: name, nodes: operands }, options }) => {
    if (name === 'writes') {
      if (options.shard !== null || options.after > 0)
        throw usageError('wait', '`wait writes` takes neither --shard nor --after.');
      return runWaitWrites(context, operands);
    }

    const cutoffAtMs = performance.now() + context.timeoutMs + graceMs;
    return withCluster(context, async (cluster) => {
      if (name === 'converged' && cluster.attached !== undefined) throw refuseConverged(cluster.name);
      if (name === 'suspects') requireSuspects(cluster);
      const nodes =
        operands.length === 0
          ? []
          : selectNodes(operands, await snapshotToSelect(operands, cluster), context);
      const condition = conditionIn(cluster.kind, name).create(nodes, cluster.kind);
      const seen = (snapshot: Snapshot): Snapshot =>
        options.shard === null ? snapshot : ofShard(snapshot, checkedShard(options.shard, snapshot));
      const waited = await waitFor(
        cluster.freshSnapshot,
        (snapshot) => {
          const missing =
            snapshot.events < options.after
              ? unmet(null, `event ${options.after} has not happened`)
              : explainBySilentLeader(name, condition(seen(snapshot)), seen(snapshot));
          if (missing !== null) context.progress(`waiting for ${name}: ${missing.text}`);
          return missing;
        },
        context.timeoutMs,
        { signal: context.signal, cutoffAtMs },
      );
      const { snapshot, missing, rounds, waitedMs } = waited;
      if (missing !== null) {
        const asked = { cluster: cluster.name, node: nodes[0] ?? null, shard: options.shard };
        // If only the event is missing, the remedy of the condition would not help.
        const isEventMissing = snapshot.events < options.after;
        const isMet = isEventMissing && condition(seen(snapshot)) === null;
        const lag =
          awaitsData.includes(name) && missing.node !== null ? lagTrouble(missing.node, snapshot) : null;
        const shard = options.shard ?? missing.shard;
        throw new ReplabError('timeout', {
          cluster: cluster.name,
          ...(shard !== undefined && { shard }),
          ...(isEventMissing && { isEventMissing }),
          what: `Waiting for ${name}`,
          ...describeLimit(context.timeoutMs),
          detail: lag === null ? missing.text : `${missing.text}; ${lag.because}`,
          ...(isMet ? {} : wayOut(cluster.kind, name, asked, snapshot, missing)),
        });
      }
      const staleSentinels = name === 'leader' ? await awaitSentinels(cluster, snapshot, cutoffAtMs) : null;
      return {
        kind: 'document',
        json: {
          schema: 'replab.wait/1',
          cluster: cluster.name,
          condition: name,
          waitedMs,
          rounds,
          round: snapshot.seq,
          event: snapshot.events,
          ...(staleSentinels && { staleSentinels }),
        },
        text: (style) =>
          [
            `${describeResult(cluster.kind, name, seen(snapshot))} ${style.dim(`after ${formatDuration(waitedMs)}`)}${passedOver(name, nodes, snapshot)}`,
            ...describeStaleSentinels(staleSentinels).map((line) => style.caution(line)),
          ].join('\n'),
      };
    });
  },
});

/** A silent leader is neither present nor absent: `no-leader` is not met, and other conditions must not call it missing. */
function explainBySilentLeader(name: ConditionName, missing: Unmet | null, snapshot: Snapshot): Unmet | null {
  const [silent] = listSilentWriters(snapshot);
  const lacksLeader = (name === 'leader' || name === 'caught-up') && missing !== null;
  if (silent === undefined || !(name === 'no-leader' || lacksLeader)) return missing;
  return unmet(silent.id, describeSilence(silent));
}

function refuseConverged(cluster: string): ReplabError {
  return new ReplabError('unsupported', {
    cluster,
    detail: `the cluster ${cluster} is attached, and replab does not read all its data again and again`,
    advice: `Use \`replab wait -c ${cluster} caught-up\`, and then compare once: \`replab diff -c ${cluster}\`.`,
  });
}

function requireSuspects({ name, kind: { engine } }: ClusterConnection): void {
  if (engine.namesSuspects !== 'none') return;
  throw new ReplabError('unsupported', {
    cluster: name,
    detail: `A server of ${engine.title} does not say which other servers it suspects`,
    advice: 'Wait for another condition. `replab help wait` lists them.',
  });
}

function describeResult(kind: ClientKind, name: ConditionName, snapshot: Snapshot): string {
  const condition = conditionIn(kind, name);
  return name === 'suspects' ? suspectsText(snapshot) : (condition.describe?.(snapshot) ?? name);
}

function suspectsText({ nodes }: Snapshot): string {
  const clauses = nodes.flatMap(({ id, suspects }) =>
    suspects === null || suspects.length === 0 ? [] : [`${id} suspects ${suspects.join(',')}`],
  );
  return clauses.length === 0
    ? 'no node is suspected'
    : someOf(clauses.map((clause, i) => (i < clauses.length - 1 ? `${clause};` : clause)));
}

/** The command does not wait for nodes that are down, unless the user named them. */
function passedOver(condition: ConditionName, named: readonly NodeId[], { nodes }: Snapshot): string {
  if (named.length > 0 || !awaitsData.includes(condition)) return '';
  const down = nodes.filter(({ state }) => state === 'killed' || state === 'stopped');
  return down.length === 0
    ? ''
    : ` (${someOf(down.map(({ id }) => id))} ${down.length === 1 ? 'is' : 'are'} down)`;
}

/** The suggestions in the error after a timeout. */
function wayOut(
  kind: ClientKind,
  name: ConditionName,
  asked: WaitTarget,
  snapshot: Snapshot,
  { node: awaited, finding: cause, needsRepair }: Unmet,
): ErrorFacts<'remedy' | 'awaited' | 'alternative'> {
  if (listSilent(snapshot).some(({ id }) => id === awaited)) return { awaited };
  const bringBack = cause && troubleIn(cause, snapshot)?.remedy;
  if (bringBack !== undefined) return { remedy: bringBack };
  const condition = conditionIn(kind, name);
  if (condition.remedy !== undefined) {
    const remedy = condition.remedy(asked);
    return remedy === null ? {} : { remedy };
  }
  if (needsRepair === true) return { remedy: advise('repair', asked.cluster) };
  const alternative =
    findingTrouble(awaited ?? '', snapshot) === null
      ? (kind.access.adviseOnHalt?.(awaited, snapshot) ?? null)
      : null;
  if (alternative !== null) return { awaited, alternative };
  // With several leaders, the cause is often not at the node that lacks something.
  const { next } =
    kind.rules.regional === undefined
      ? {}
      : (snapshot.health.shards[0]!.findings.find((one) => one.next !== null) ?? {});
  if (typeof next === 'string') return { remedy: decodeAdvice(next, asked.cluster) };
  return awaited === null ? {} : { awaited };
}

import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { markSelectors, snapshotToSelect, selectNodes } from '../../../cluster/client/selectors.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { inAnyMode, nameEngines } from '../../../cluster/servers/engine-lists.ts';
import { engines } from '../../../engines/engines.ts';
import { longestLagMs } from '../../../faults/lag.ts';
import { parseDuration } from '../../../lib/duration.ts';
import { regionNames } from '../../../model/regions.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { defineCommand, type Context } from '../../cli/command.ts';
import { flag, optional, withCompletion } from '../../cli/params.ts';
import { nodeWords } from '../../cli/cluster-words.ts';
import { defaultLagTarget, describeLagEffect, listLagCaveats } from '../shared/lag-text.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { forOption, injectFault, understandFault } from './fault-command.ts';

const appliesLate = inAnyMode((mode) => mode.lagging({}).by === 'apply');

export const lagCommand = defineCommand({
  name: 'lag',
  summary: 'add replication lag to followers, or pause replication',
  notes: [
    `Standbys of ${nameEngines(engines, appliesLate)} receive each write immediately and apply it after the delay, so the usual lag queries see the lag, and a failover loses nothing. Other nodes get their writes over a delayed link. \`replab engines NAME\` shows which method an engine uses.`,
    '`@followers` and `all` follow the role, across failovers and to new nodes. Other selectors are resolved once. Lag set on a node overrides lag set on its role. A leader does not lag, unless the cluster has several leaders.',
    'A follower that restarts, or gets a new leader, first catches up and then lags again. `heal` removes the lag. `replab help fault-kinds` has the details.',
  ],
  args: {
    nodes: withCompletion(
      nodeWords,
      optional(
        'NODES',
        '@followers, all, or nodes such as n2,n3; the default is @followers, or all without a single leader',
      ),
    ),
    time: optional('DURATION', 'the replication lag, at most 1h'),
  },
  options: { pause: flag('apply no writes until the fault is healed'), ...forOption },
  effectCheck: () => ['faults'],
  // On etcd the delay has to grow first.
  waitMs: ({ args }) => Math.min(parseDuration(readArgs(args).time ?? '') ?? 0, longestLagMs),
  examples: [
    { run: 'replab lag 2s', does: 'make every follower lag by 2 s' },
    { run: 'replab lag n2 --pause', does: 'pause replication on n2, which keeps serving stale reads' },
    { run: 'replab lag n3 500ms --for 10s', does: 'make n3 lag by 500 ms for ten seconds' },
  ],
  run(context, { args, options }) {
    const { nodes: named, time } = readArgs(args);
    if (named === null && time === null && !options.pause)
      throw usageError('lag', 'DURATION is missing, as in `replab lag 2s`.');
    if (time === '0' || parseDuration(time ?? '') === 0)
      throw usageError('lag', 'A lag must be longer than 0. To end a lag, run `replab heal`.');
    if (named === null && time !== null && parseDuration(time) === null)
      throw usageError(
        'lag',
        `${JSON.stringify(time)} is not a duration. It needs a unit, as in 500ms or 2s.`,
      );
    return withCluster(context, async (cluster) => {
      const nodes = named ?? defaultLagTarget(cluster.kind.descriptor);
      const selector = markSelectors(nodes, regionNames(cluster.spec.regions));
      const snapshot = await snapshotToSelect(followsRole(selector, cluster) ? [] : [selector], cluster);
      const target = chooseTarget(selector, cluster, snapshot, context);
      const words = [target, ...(time === null ? [] : [time]), ...(options.pause ? ['--pause'] : [])];
      const fault = understandFault('lag', words, nodes, cluster);
      const lagging = cluster.kind.lagging(cluster.spec.options);
      if (lagging.growsSlowly === true)
        context.progress('raising the delay slowly, so that no election begins');
      return await injectFault(cluster, {
        fault,
        forMs: options.for,
        does: (_, answer) => describeLagEffect(lagging, answer.nodes, options.pause),
        notes: listLagCaveats(lagging, snapshot, options.pause),
      });
    });
  },
});

interface LagArgs {
  readonly nodes: string | null;
  readonly time: string | null;
}

/** The parser takes the only word of `lag 2s` for the nodes. It is the time, because no name begins with a digit. */
function readArgs({ nodes, time }: LagArgs): LagArgs {
  const isTime = time === null && /^\.?\d/.test(nodes ?? '');
  return isTime ? { nodes: null, time: nodes } : { nodes, time };
}

/** With one leader, such a lag needs no nodes: it applies to the role, which may be empty for now. */
function followsRole(word: string, { kind }: ClusterConnection): boolean {
  return word === '@followers' && 'leader' in kind.descriptor.roles;
}

function chooseTarget(
  word: string,
  cluster: ClusterConnection,
  snapshot: Snapshot,
  context: Context,
): string {
  if (word === '@all') return '@all';
  if (followsRole(word, cluster)) return '@followers';
  const nodes = selectNodes([word], snapshot, context);
  return word === '@followers' ? word : nodes.join();
}

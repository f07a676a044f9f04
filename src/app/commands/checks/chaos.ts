import { withCluster } from '../shared/with-cluster.ts';
import type { ClientKind } from '../../../cluster/client/client-rules.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { chaosProfiles, planChaos, type ChaosRequest } from '../../../faults/chaos-plan.ts';
import { exactDuration } from '../../../lib/duration.ts';
import { maxNodes, defaultEngine } from '../../../model/spec.ts';
import { describeChaos, judgeChaos, listSteps } from './chaos/chaos-text.ts';
import { runChaos } from './chaos/run-chaos.ts';
import { defineCommand, type Context, type DocumentResult } from '../../cli/command.ts';
import { withOwnCluster } from './own-cluster.ts';
import { span, flag, integer, oneOf, choice } from '../../cli/params.ts';
import { loadClientKind } from '../../../modes/modes.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { advise } from '../../../lib/advice.ts';
import { verdictExits } from './check.ts';
import { nodesUpTo } from '../../../model/regions.ts';
import { modeNames } from '../../../replication/modes.ts';

type Asked = Pick<ChaosRequest, 'seed' | 'profile' | 'forMs'>;

export const chaosCommand = defineCommand({
  name: 'chaos',
  summary: "inject random faults under load, and check the cluster's guarantees",
  notes: [
    'The command prints a fault plan and runs it while clients run every workload that the mode supports. It then heals all faults, starts all nodes, waits for recovery, and checks each history. It exits with 0 if the guarantees held, 1 if one was violated or a node crashed on its own, and 2 if not decided. Violations of properties that the settings do not guarantee are listed as allowed.',
    'Without --mode, it uses your running cluster, so you choose the settings, and your own program can take part. With --mode, it starts a cluster with default settings and removes it afterwards, keeping the data unless the result is valid.',
    '`gentle` injects one fault at a time, on one node or link. `rough` injects up to three, including multi-node crashes, partitions, lossy links, clock skew and slow disks. It also runs operator commands. No profile wipes a disk, and no workload deletes a key; `replab sim` does both.',
    'The same --seed, profile and nodes give the same plan. The timing of real processes differs from run to run; `replab sim` repeats a run exactly.',
  ],
  args: {},
  options: {
    for: span('how long to inject faults', 20_000),
    profile: oneOf(chaosProfiles.join('|'), 'which faults to inject', chaosProfiles, 'gentle'),
    mode: choice('MODE', 'start a temporary cluster in this mode', modeNames),
    nodes: integer('N', 'with --mode: the number of nodes; the default is 3', 2, maxNodes),
    plan: flag('only print the plan'),
  },
  effectCheck: () => ['status'],
  goesOn: 'replab has ended the faults and the loads of the run.',
  waitMs: ({ options }) => options.for + 300_000,
  unwindMs: 20_000,
  examples: [
    {
      run: 'replab chaos --seed 7 --for 2s',
      does: 'chaos-test the running cluster for two seconds',
    },
    { run: 'replab chaos --mode leaderless --profile rough --plan', does: 'show the faults of a rough run' },
  ],
  async run(context, { options }) {
    const { mode, profile, for: forMs } = options;
    if (forMs < 1000 || forMs > 3_600_000) throw usageError('chaos', '--for must be from 1s to 1h.');
    if (mode === null && options.nodes !== null)
      throw usageError('chaos', '--nodes needs --mode, which starts a new cluster.');
    const asked = { seed: context.rng.seed, profile, forMs };
    if (mode === null)
      return options.plan
        ? withCluster(context, async ({ spec, kind }) => showPlan(asked, kind, spec.nodes))
        : runOn(context, asked);
    const nodes = nodesUpTo(options.nodes ?? 3);
    if (options.plan) return showPlan(asked, await loadClientKind({ engine: defaultEngine, mode }), nodes);
    return withOwnCluster(context, {
      prefix: 'chaos',
      options: { mode, nodes: String(nodes.length) },
      use: (own) => runOn(own, asked),
      keeps: ({ exit }) => exit !== exitCodes.ok,
    });
  },
});

function makePlan(asked: Asked, { engine, descriptor, rules }: ClientKind, nodes: readonly NodeId[]) {
  if (nodes.length < 2)
    throw usageError('chaos', 'Faults of the network need a cluster of two nodes or more.');
  const steps = planChaos({
    ...asked,
    nodes,
    operations: rules.chaosCommands,
    misfits: engine.faultMisfits,
  });
  const title = `chaos --seed ${asked.seed} --for ${exactDuration(asked.forMs)} --profile ${asked.profile}: ${descriptor.name}, ${nodes.length} nodes`;
  return { steps, title, listing: [title, ...listSteps(steps)].join('\n') };
}

function showPlan(asked: Asked, kind: ClientKind, nodes: readonly NodeId[]): DocumentResult {
  const { steps, listing } = makePlan(asked, kind, nodes);
  const json = { schema: 'replab.chaos-plan/1', ...asked, mode: kind.descriptor.name, steps };
  return { kind: 'document', json, text: () => listing };
}

function runOn(context: Context, asked: Asked): Promise<DocumentResult> {
  return withCluster(context, async (cluster) => {
    const { name, spec } = cluster;
    const { steps, title, listing } = makePlan(asked, cluster.kind, spec.nodes);
    context.announce(listing);
    const run = await runChaos({ ...context, cluster: name }, cluster, steps, asked.forMs);
    const judged = judgeChaos(run);
    const json = { schema: 'replab.chaos/1', cluster: name, mode: spec.mode, ...asked, ...judged, ...run };
    const doubtful = run.loads.find(({ verdict }) => verdict === judged.verdict) ?? run.loads[0]!;
    return {
      kind: 'document',
      json,
      text: (style) => [title, ...describeChaos(run, style)].join('\n'),
      exit: verdictExits[judged.verdict],
      next:
        judged.verdict === 'valid'
          ? []
          : [advise('check', name, [doubtful.id]), advise('events', name), advise('down', name)],
    };
  });
}

import { withCluster } from '../shared/with-cluster.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { runAnnounced } from '../../../cluster/load/announced.ts';
import { createLive } from '../../../cluster/load/live.ts';
import { workloads, workloadNames } from '../../../verify/workloads/workloads.ts';
import { defineCommand, type Context, type DocumentResult } from '../../cli/command.ts';
import { historyWords } from '../shared/histories.ts';
import { listLoads, loadInBackground, stopLoad } from './load-actions.ts';
import { loadedMessages, loadOptions, longestMs, planFor, planOf, type AskedLoad } from './load-options.ts';
import { afterLoad, loadText } from './load-text.ts';
import { withCompletion, flag, optional, requiredChoice, withDefault } from '../../cli/params.ts';

const whats = [...workloadNames, ...loadedMessages.map(({ name }) => name), 'stop', 'ls'];

export const loadCommand = defineCommand({
  name: 'load',
  summary: 'run a workload, and report throughput, latency, errors and anomalies',
  notes: [
    `Workloads:\n${workloadNames.map((name) => `  ${name}\n      ${workloads[name].summary}`).join('\n')}`,
    `With \`up --program\`, these Maelstrom workloads are available too: ${loadedMessages.map(({ name }) => name).join(', ')}.`,
    'All operations and their results are recorded as a history, and at the end the load reads every key from every node that has caught up. `replab check` checks the history. Each load uses new keys, prefixed with its ID.',
    'With a rate, operations start on a fixed schedule, even if earlier ones are slow, and latency is measured from the scheduled start. With `--rate max`, each client sends its next operation as soon as it has a reply.',
    '`--background`: the load runs in its own process until `load stop`, `--for`, `--max-history`, a million operations or `down`. The command prints the load ID after the first acknowledged operation. If there is none within --timeout, it exits with 5 and says why. `load stop` stops the load and prints its report.',
    'Downtime is the longest gap between acknowledgements of writes that are not known to be lost. Without a fault, it is the time from one write to the next.',
    'Anomalies are counted by the rules of `check`. Latencies are those of acknowledged operations. In `--json`, `windows` has per-second statistics, so that you can compare before, during and after a fault.',
  ],
  args: {
    what: withDefault(
      requiredChoice(
        'WHAT',
        `a workload (${workloadNames.join(', ')}; the default is register), stop or ls`,
        whats,
      ),
      'register',
    ),
    id: withCompletion(historyWords, optional('ID', 'the load to stop; optional if only one is running')),
  },
  options: {
    ...loadOptions,
    background: flag('run in the background, and print the load ID'),
  },
  effectCheck: () => ['load', 'ls'],
  mainOptions: ['for', 'rate', 'clients', 'read', 'keys', 'background'],
  examples: [
    { run: 'replab load --for 2s', does: 'run `register` with ten clients, at 200 operations per second' },
    {
      run: 'replab load session --for 2s --read any',
      does: 'count read-your-writes violations',
    },
    {
      run: 'replab load counter --ops 500 --rate max --keys 1',
      does: 'update one hot key as fast as possible',
    },
    { run: 'replab load shop --for 2s --heal', does: 'measure lost writes, lost edits and downtime' },
    { run: 'replab load set --background', does: 'run until `replab load stop`' },
    { run: 'replab load stop', does: 'stop the load, and print its report' },
    { run: 'replab load ls', does: 'list all loads of the cluster' },
  ],
  waitMs(input) {
    if (!isRun(input) || input.options.background) return 0;
    const plan = planIn(input, 0);
    // With `--heal`, the waits for convergence, for a repair and for the final reads can each take that long.
    return longestMs(plan) + plan.withinMs + plan.settleMs * (plan.heal ? 3 : 1);
  },
  unwindMs: 10_000,
  async run(context, input) {
    const { what, id } = input.args;
    if (what === 'stop') return await stopLoad(context, id);
    if (id !== null) throw usageError('load', `${what} takes no ID; given: ${id}.`);
    if (what === 'ls') return await listLoads(context);
    const asked = planIn(input, context.rng.seed);
    return await (input.options.background ? loadInBackground(context, asked) : loadHere(context, asked));
  },
});

interface Input {
  readonly args: { readonly what: string };
  readonly options: Parameters<typeof planOf>[1] & { readonly background: boolean };
}

function isRun({ args: { what } }: Input): boolean {
  return what !== 'stop' && what !== 'ls';
}

/** Only for an input that runs a workload, not for `stop` and `ls`. */
function planIn({ args: { what }, options }: Input, seed: number): AskedLoad {
  return planOf(what, options, seed, options.background);
}

/** Runs the load in this process until it ends. */
async function loadHere(context: Context, asked: AskedLoad): Promise<DocumentResult> {
  // The connection must not end with the command, because the end of the load is recorded even after an interruption.
  const { signal: _, ...uninterrupted } = context;
  return await withCluster(uninterrupted, async (cluster) => {
    const plan = await planFor(cluster, asked, context.rng);
    let id = '';
    const registers = workloadNames.some(
      (name) => name === plan.workload && workloads[name].model === 'register',
    );
    const live = createLive(() => id, registers, context.progress);
    const { document, event } = await runAnnounced(cluster, plan, {
      signal: context.signal,
      onBegin: (given) => (id = given),
      onDone: live.done,
    });
    return {
      kind: 'document',
      json: { ...document, event },
      text: (style) => loadText(cluster.kind, document, style, context.bound),
      next: afterLoad(cluster, document),
    };
  });
}

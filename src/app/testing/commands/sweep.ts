import { usageError } from '../../../cluster/control/errors/errors.ts';
import { findsCommits, nameEngines } from '../../../cluster/servers/engine-lists.ts';
import { engines } from '../../../engines/engines.ts';
import { defineCommand } from '../../cli/command.ts';
import { isChecked, isNamed, defineCheckOption } from '../../commands/clusters/check-option.ts';
import { withModeFlags } from '../../commands/shared/mode-options.ts';
import { chooseNodeCount, seriesNodesOption } from './series-options.ts';
import { programArgument } from './serve-options.ts';
import { requireSweepable, sweepOptions, sweptEngines } from './sweep-options.ts';
import { offerEngines, startOptions } from '../../commands/clusters/up-options.ts';

export const sweepCommand = defineCommand({
  name: 'sweep',
  summary: 'interrupt each commit of your program to find duplicate and missing writes',
  notes: [
    'replab runs the command twice without a fault, to record its commits and the resulting data. For each commit it then drops the reply, and in another run the request, and closes or resets the connection. It resets the cluster between runs, and compares the data with that of the clean runs. If the command fails, replab runs it again to see whether it recovers.',
    'It also delays the reply (slow-reply) and the request (slow-request) of each commit, until the program times out and sends it again. If the program shows no timeout within about 10s, replab skips the other slow traps.',
    `The command gets the environment variables of \`replab run\`. It must be repeatable, and exit with 0 only if it has succeeded. Sweeps work on ${nameEngines(engines, findsCommits)}.`,
    'Exit 0: nothing found. Exit 1: a finding. Exit 2: not decided. Record the intended results with --accept. `replab help sweeps` is the guide, and `replab help sweeps-reference` says what exit 0 shows.',
  ],
  args: { command: programArgument },
  takesModeOptions: true,
  readsOptionsFile: true,
  seed: 1,
  options: withModeFlags({
    ...sweepOptions,
    ...startOptions,
    engine: offerEngines(sweptEngines),
    nodes: seriesNodesOption,
    check: defineCheckOption('sweep'),
  }),
  refusedOptions: new Map([
    [
      '--upstream',
      'A sweep needs a database that replab runs. On your own, `replab drill --upstream URL --only lose-reply` finds retries that write twice.',
    ],
  ]),
  mainOptions: ['engine', 'with', 'init', 'setup', 'serve', 'only', 'accept', 'jobs', 'junit'],
  examples: [
    {
      run: `replab sweep --nodes 1 --hold 1s -- sh -c 'until replab put x 1 --as-app; do :; done'`,
      does: 'show that this retry is idempotent, and wait only 1s for a timeout',
    },
    {
      run: `replab sweep --nodes 1 --check no-timeouts -- replab put x 1 --as-app`,
      does: 'only break connections, for a program that has no timeout',
    },
    {
      run: `replab sweep --nodes 1 --only 1:lose-reply --junit sweep.xml -- sh -c 'replab put x 1 --as-app || true'`,
      does: 'try one trap, and write the result for a CI server',
    },
  ],
  endless: () => true,
  removesCluster: () => true,
  unwindMs: 8000,
  async run(context, { args: { command }, options }) {
    if (options.hold === 0)
      throw usageError('sweep', '--hold has to be more than 0, and more than your timeout.');
    const start = { ...options, nodes: chooseNodeCount(options), isResetOften: true } as const;
    const { readProgram } = await import('../program/tested-program.ts');
    const program = await readProgram(context, 'sweep', command, start);
    requireSweepable(options);
    const { sweepOnNewCluster } = await import('../sweep/sweep-on-cluster.ts');
    return sweepOnNewCluster(context, program, {
      ...start,
      seed: context.rng.seed,
      strict: !options['no-strict'],
      checksSplits: isChecked(options, 'split-values'),
      checksTimeouts: isChecked(options, 'timeouts'),
      namesTimeouts: isNamed(options, 'timeouts'),
    });
  },
});

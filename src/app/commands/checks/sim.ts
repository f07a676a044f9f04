import { availableParallelism } from 'node:os';
import { mapStack } from '../../../cluster/os/source-lines.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { simulatedLogKinds, type SimulatedLogKind } from '../../../verify/sim/memory-data.ts';
import { describeOptions, type SimOptions } from '../../../verify/sim/options.ts';
import { runSeeds } from '../../../verify/sim/pool.ts';
import { addReports, type SimReport } from '../../../verify/sim/report.ts';
import type { SimRequest } from '../../../verify/sim/run.ts';
import type { Trial } from '../../../verify/sim/trial.ts';
import { trialOf } from '../../../verify/sim/trials.ts';
import { maxNodes } from '../../../model/spec.ts';
import { count } from '../../../lib/text.ts';
import { defineCommand, type StreamItem } from '../../cli/command.ts';
import { fixed } from '../../cli/completes.ts';
import {
  integer,
  integerOr,
  oneOf,
  parseWordOf,
  UsageError,
  withCompletion,
  parsedOption,
} from '../../cli/params.ts';
import type { Style } from '../../../lib/style.ts';
import { modeNames } from '../../../replication/modes.ts';

export const simCommand = defineCommand({
  name: 'sim',
  summary: 'test a protocol in a deterministic simulation with random faults',
  notes: [
    'The simulation runs the same protocol code as the real nodes, on a simulated network, disk and clock. It checks all invariants after every step, and exits with 1 on a violation. At the end it heals all faults, and all replicas must converge.',
    'Weak settings allow lost writes or a split brain. These violate no invariant, and the report counts the seeds that showed them.',
    'It prints the seed and its random choices before the first step. After a failure it prints the command that reproduces the run.',
  ],
  args: {},
  options: {
    mode: oneOf('MODE', 'the replication protocol', modeNames, modeNames[0]!),
    seed: integerOr('the first seed', 0, Number.MAX_SAFE_INTEGER, 1),
    seeds: integerOr('the number of consecutive seeds to run', 1, 1_000_000, 1),
    jobs: integer('N', 'how many seeds to run in parallel; the default is the number of cores', 1, 256),
    nodes: integer('N', 'the number of nodes; by default, the seed decides', 1, maxNodes),
    log: withCompletion(
      fixed(...simulatedLogKinds),
      parsedOption(
        'KIND',
        `the log format: ${simulatedLogKinds.join(', ')}; by default, the seed decides`,
        parseLogKind,
      ),
    ),
    steps: integer('N', 'stop injecting faults after this many steps', 1, Number.MAX_SAFE_INTEGER),
  },
  examples: [
    { run: 'replab sim --mode single-leader --seed 1', does: 'run one seed' },
    { run: 'replab sim --seeds 2 --json', does: 'run two seeds, and print JSON lines' },
    { run: 'replab sim --seeds 4 --jobs 2', does: 'run four seeds, two at a time' },
    { run: 'replab sim --log statement', does: 'run one seed with a statement log' },
  ],
  endless: () => true,
  run(context, { options }) {
    const { mode, seed, seeds, nodes, log, steps } = options;
    const request: SimRequest = {
      mode,
      seed,
      seeds,
      ...(nodes === null ? {} : { nodes }),
      ...(log === null ? {} : { log }),
      ...(steps === null ? {} : { steps }),
    };
    const trial = trialOf(mode);
    if (log !== null && !trial.mode.options.some(({ name }) => name === 'log')) {
      const message = `The mode ${mode} has no kinds of log. Leave out --log.`;
      throw usageError('sim', message);
    }
    let sum: SimReport | null = null;
    const items = async function* (): AsyncGenerator<StreamItem> {
      for await (const progress of runSeeds(request, options.jobs ?? availableParallelism())) {
        if (progress.type === 'begin') {
          context.progress(`seed ${progress.seed}, ${progress.seed - seed} of ${count(seeds, 'seed')} done`);
          yield beginItem(trial, progress.seed, progress.options);
        } else {
          sum = sum === null ? progress.report : addReports(sum, progress.report);
          yield endItem(progress.report);
        }
      }
      if (sum !== null && seeds > 1) yield sumItem(sum);
    };
    const exit = () => (sum?.failure == null ? exitCodes.ok : exitCodes.violated);
    return Promise.resolve({ kind: 'stream', items: items(), exit });
  },
});

function parseLogKind(given: string): SimulatedLogKind {
  if (given !== 'wal') return parseWordOf(...simulatedLogKinds)(given);
  throw new UsageError(
    `one of ${simulatedLogKinds.join(', ')}. A wal log consists of the pages of SQLite, and a simulated disk has none. Try it on real processes: \`replab up --log wal\``,
  );
}

function beginItem(trial: Trial, seed: number, options: SimOptions): StreamItem {
  return {
    json: { schema: 'replab.sim-options/1', seed, options },
    text: (style) =>
      [
        `seed ${style.bold(String(seed))}`,
        ...describeOptions(trial, options).map((line) => `  ${line}`),
      ].join('\n'),
  };
}

function endItem(report: SimReport): StreamItem {
  return { json: { schema: 'replab.sim/1', ...report }, text: (style) => endText(report, style) };
}

function endText(report: SimReport, style: Style): string {
  const { failure, replay } = report;
  const lines = [`  ${tally(report)}; hash ${report.hash}`, ...anomalyLines(Object.keys(report.anomalies))];
  if (failure === null) return [style.good('held'), ...lines].join('\n');
  return [
    `${style.bad('violated')} after step ${failure.step}: ${failure.invariant}`,
    `  ${JSON.stringify(failure.facts, (name, value: unknown) => (name === 'stack' ? mapStack(String(value)) : value))}`,
    ...failure.tail.map((line) => style.dim(`  ${line}`)),
    ...lines,
    `  again: ${style.bold(replay)}`,
  ].join('\n');
}

/** The totals of all seeds, without the fields that describe only the last seed. */
function sumItem(sum: SimReport): StreamItem {
  const { mode, seeds, steps, virtualMs, messages, operations, faults, marks, anomalies, verdict, failure } =
    sum;
  return {
    json: {
      schema: 'replab.sim-sum/1',
      mode,
      seeds,
      steps,
      virtualMs,
      messages,
      operations,
      faults,
      marks,
      anomalies,
      verdict,
      failedSeed: failure === null ? null : sum.seed,
    },
    text: (style) => {
      const held =
        failure === null
          ? style.good(`${count(seeds, 'seed')} held`)
          : style.bad(`seed ${sum.seed} did not hold, the first of ${count(seeds, 'seed')} run`);
      const shown = Object.entries(anomalies).map(([name, runs]) => `${name} in ${count(runs, 'seed')}`);
      return [`${held}: ${tally(sum)}`, ...anomalyLines(shown)].join('\n');
    },
  };
}

function anomalyLines(shown: readonly string[]): readonly string[] {
  return shown.length === 0 ? [] : [`  found where no promise forbids it: ${shown.toSorted().join(', ')}`];
}

function tally({ steps, virtualMs, operations, faults }: SimReport): string {
  const did = `${steps} steps in ${(virtualMs / 1000).toFixed(1)} s of virtual time`;
  return `${did}; operations ${counts(operations)}; faults ${counts(faults)}`;
}

function counts(named: Readonly<Record<string, number>>): string {
  const parts = Object.entries(named).filter(([, number]) => number > 0);
  return parts.length === 0 ? 'none' : parts.map(([name, number]) => `${number} ${name}`).join(', ');
}

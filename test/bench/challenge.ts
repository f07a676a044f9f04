import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ChallengeFigures } from '../../src/app/labs/challenges/result.ts';
import type { Bench } from './cluster.ts';
import { median, repeat, runProcess, seriesOf, type Figure } from './measure.ts';

const [seconds, latencyMs] = [20, 100];
const flags = `broadcast --node-count 25 --rate 100 --time-limit ${seconds} --latency ${latencyMs} --json`;

interface Round {
  readonly okPerS: number;
  readonly addedMs: number;
  readonly verdictMs: number;
}

/** The cost of replab in the largest challenge of Gossip Glomers. */
export async function challengeCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const rounds = await repeat(Math.ceil(runs / 5), () => runRound(bench));
  return [
    { ...seriesOf('25 programs: requests served, of 100 a second', rounds, 'okPerS'), unit: 'ops/s' },
    { ...seriesOf(`time added to a hop of ${latencyMs} ms: median`, rounds, 'addedMs'), unit: 'ms' },
    { ...seriesOf('from the final reads to the verdict', rounds, 'verdictMs'), unit: 'ms' },
  ];
}

/** Throws unless the program passes. */
async function runRound({ program, env }: Bench): Promise<Round> {
  const file = join(env['XDG_STATE_HOME']!, 'hops.ndjson');
  const node = [process.execPath, join(import.meta.dirname, 'fixtures/timed-broadcast.ts'), file];
  const stdout = await runProcess(program, ['challenge', ...flags.split(' '), '--', ...node], env);
  const endMs = Number(process.hrtime.bigint()) / 1e6;
  const { figures } = JSON.parse(stdout) as { readonly figures: ChallengeFigures };
  const lines = readFileSync(file, 'utf8').trim().split('\n');
  const reads = lines.map((line) => JSON.parse(line) as { readMs: number; hopsMs: number[] });
  rmSync(file);
  return {
    okPerS: figures.operations.ok / seconds,
    addedMs: median(reads.flatMap(({ hopsMs }) => hopsMs)) - latencyMs,
    verdictMs: endMs - Math.max(...reads.map(({ readMs }) => readMs)),
  };
}

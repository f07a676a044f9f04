import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../support/root.ts';
import type { Bench } from './cluster.ts';
import { median, repeat, timed, type Figure } from './measure.ts';

const syncs = ['0', '1', 'all'];

interface RunFigures {
  readonly lostWrites: number;
  readonly downtimeMs: number | 'never';
  readonly writeP50Ms: number;
}

interface Load {
  readonly lostWrites: number;
  readonly downtime: { readonly ms: number; readonly recovered: boolean };
  readonly beforeFault: { readonly writes: { readonly p50: number } };
}

/** What a user would do without `compare`: edit the story, and run it as a script, one run at a time. */
async function runOneByOne(bench: Bench): Promise<RunFigures[][]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'replab-bench-'));
  const file = join(folder.path, 'crash.replab');
  const story = readFileSync(join(root, 'labs/stories/crash.replab'), 'utf8');
  const runsBySetting: RunFigures[][] = [];
  for (const sync of syncs) {
    const edited = story.replace(/^up /m, `up --sync ${sync} `).replace(/^load shop /m, '$&--heal ');
    writeFileSync(file, `${edited}load stop\n`);
    const runs = await repeat(3, async (): Promise<RunFigures> => {
      const { labs } = JSON.parse(await bench.replab('lab', 'run', file)) as {
        labs: { steps: { document: Load }[] }[];
      };
      const { lostWrites, downtime, beforeFault } = labs[0]!.steps.at(-1)!.document;
      const downtimeMs = downtime.recovered ? downtime.ms : 'never';
      return { lostWrites, downtimeMs, writeP50Ms: beforeFault.writes.p50 };
    });
    runsBySetting.push(runs);
  }
  return runsBySetting;
}

async function runCompare(bench: Bench): Promise<RunFigures[][]> {
  const printed = await bench.replab('compare', '--vary', `sync=${syncs.join()}`);
  return (JSON.parse(printed) as { rows: { runs: RunFigures[] }[] }).rows.map(({ runs }) => runs);
}

/** How far a median of `compare` lies outside the range of the single runs, for the worst setting. */
function measureExcess(compared: RunFigures[][], single: RunFigures[][], name: keyof RunFigures): number {
  const listValues = (runs: RunFigures[]): number[] =>
    runs.map((run) => (run[name] === 'never' ? Number.MAX_SAFE_INTEGER : run[name]));
  const excesses = compared.map((runs, i) => {
    const [own, range] = [median(listValues(runs)), listValues(single[i]!)];
    return Math.max(0, own - Math.max(...range), Math.min(...range) - own);
  });
  return Math.max(...excesses);
}

/**
 * Three settings with three repeats. Three single runs span less than the true range, so a median may lie outside it by one step of
 * the figure: one write, the time between two writes of a region, or 2 ms.
 */
export async function compareTime(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const rounds = await repeat(runs, async () => ({
    compared: await timed(() => runCompare(bench)),
    single: await timed(() => runOneByOne(bench)),
  }));
  const describeExcess = (
    name: string,
    figure: keyof RunFigures,
    unit: Figure['unit'],
    max: number,
  ): Figure => ({
    name: `${name} outside the range of single runs`,
    values: rounds.map(({ compared, single }) => measureExcess(compared.value, single.value, figure)),
    unit,
    limit: { max },
  });
  return [
    {
      name: '`compare` of 3 settings, 3 times each',
      values: rounds.map(({ compared }) => compared.ms),
      unit: 'ms',
      beside: [{ name: 'nine runs of `lab run`', values: rounds.map(({ single }) => single.ms) }],
    },
    {
      name: 'its share of that time',
      values: rounds.map(({ compared, single }) => (100 * compared.ms) / single.ms),
      unit: '%',
      limit: { max: 50 },
    },
    describeExcess('lost writes', 'lostWrites', 'keys', 1),
    describeExcess('downtime', 'downtimeMs', 'ms', 200),
    describeExcess('write p50', 'writeP50Ms', 'ms', 2),
  ];
}

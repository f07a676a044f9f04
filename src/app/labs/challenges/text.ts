import type { Quantiles } from '../../../cluster/load/quantiles.ts';
import { countCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { hideSecrets } from '../../../lib/command-secrets.ts';
import { formatJunit } from '../../../lib/junit.ts';
import type { Style } from '../../../lib/style.ts';
import { count } from '../../../lib/text.ts';
import type { Challenge } from '../../../verify/challenges/challenge.ts';
import type { PlannedFault } from '../../../verify/challenges/nemesis.ts';
import type { JudgedDemand } from '../../../verify/challenges/verdict.ts';
import { drawLanes } from '../../../verify/checkers/witness/lanes.ts';
import type { ChallengeFigures, ChallengeResult } from './result.ts';
import { fold } from '../../../lib/fold.ts';

/** A result, with the facts about its run. */
export interface FinishedChallenge extends ChallengeResult {
  readonly challenge: Challenge;
  readonly seed: number;
  readonly faults: readonly PlannedFault[];
  readonly tookMs: number;
  /** The end of the culprit's standard error. */
  readonly output: readonly string[];
  /** The folder with the recording and the logs, and the page; null if there is none. */
  readonly dir: string | null;
  readonly page: string | null;
  /** The command line that repeats the faults. */
  readonly again: string;
}

const maxDrawn = 12;
const legend = '-| succeeded, -x failed, -? unknown.';
const verdictWords = { passed: 'passed', failed: 'failed', 'not-decided': 'not decided' } as const;

export function describeSetting(
  { name, nodes, clients, ratePerS, forMs, network }: Challenge,
  faults: number,
): string {
  const parts = [
    count(nodes, 'node'),
    count(clients, 'client'),
    `${ratePerS} requests/s for ${formatDuration(forMs)}`,
  ];
  return `${name}: ${[...parts, ...(network === null ? [] : [`links ${network}`]), faults === 0 ? 'no faults' : count(faults, 'fault')].join(', ')}`;
}

export function drawWitness({ operations }: JudgedDemand): readonly string[] {
  return operations.length === 0 ? [] : drawLanes(operations.slice(-maxDrawn));
}

/** After a failed scenario, the load and its faults do not begin. */
function hasLoad(
  result: ChallengeResult,
): result is ChallengeResult & { readonly figures: ChallengeFigures } {
  return result.figures !== null && (result.figures.operations.all > 0 || result.scenarios.length === 0);
}

export function listBegunFaults(finished: FinishedChallenge): readonly PlannedFault[] {
  if (!hasLoad(finished)) return [];
  return finished.faults.filter(({ atMs }) => finished.culprit === null || atMs < finished.figures.lastedMs);
}

export function describeChallenge(finished: FinishedChallenge, style: Style, columns?: number): string {
  const { verdict, decisive, demands, challenge, faults, output, dir, page, again } = finished;
  const paint = { passed: style.good, failed: style.bad, 'not-decided': style.caution }[verdict];
  const sentence =
    decisive?.sentence ?? `The program kept these promises: ${demands.map(({ name }) => name).join(', ')}.`;
  const [word, text] = [verdictWords[verdict], escapeControls(sentence)];
  const foldTo = (long: string, indent: number): readonly string[] =>
    columns === undefined ? [long] : fold(long, columns - indent - 1);
  const lines = foldTo(text, word.length + 2);
  const shown = [...describeWitness(finished, (columns ?? Infinity) - 2), ...output];
  const rows = [
    ...finished.scenarios.map((summary, i) => [i === 0 ? 'scenarios' : '', summary]),
    ...(hasLoad(finished) ? describeFigures(finished.figures) : []),
    ...listBegunFaults(finished).map(({ atMs, forMs, begin }, i) => [
      i === 0 ? 'faults' : '',
      `at ${formatDuration(atMs)}: ${begin}, for ${formatDuration(forMs)}`,
    ]),
    ...(page === null ? [] : [['page', page]]),
    ...(dir === null ? [] : [['logs', dir]]),
    ...(decisive === null ? [] : [['again', again]]),
  ];
  return [
    ...foldTo(describeSetting(challenge, faults.length), 0).map((line) => style.dim(line)),
    `${paint(word)}  ${lines.join(`\n${' '.repeat(word.length + 2)}`)}`,
    ...(shown.length === 0 ? [] : ['', ...shown.map((line) => `  ${escapeControls(line)}`)]),
    '',
    ...rows.map(([name, value]) => `${style.dim(name!.padEnd(9))} ${escapeControls(value!)}`),
  ].join('\n');
}

/** A drawing that the terminal would wrap becomes a list. */
function describeWitness({ decisive, meanwhile }: FinishedChallenge, columns: number): readonly string[] {
  const lanes = decisive === null ? [] : drawWitness(decisive);
  if (lanes.length === 0) return [];
  const fits = lanes.every((line) => countCells(line) <= columns);
  const listed = decisive!.operations.slice(-maxDrawn).toSorted((a, b) => a.start - b.start);
  return [
    ...(fits ? lanes : listed.flatMap((one) => drawLanes([one]))),
    '',
    `${fits ? 'Each row is a client; time runs right.' : 'The earliest request is first.'} ${legend}`,
    ...meanwhile.map((line) => `A fault in this time: ${line}`),
  ];
}

function describeFigures(figures: ChallengeFigures): readonly (readonly string[])[] {
  const { notBegun, messages, messagesPerOperation, latencyMs, visibleMs } = figures;
  const { all, ok, mismatched, refused, unknown } = figures.operations;
  const describeTimes = (
    name: string,
    { p50, p99, max }: Quantiles,
    of: string,
  ): readonly (readonly string[])[] =>
    p50 === null
      ? []
      : [
          [
            name,
            `median ${formatDuration(p50)}, 99% ${formatDuration(p99!)}, worst ${formatDuration(max!)} ${of}`,
          ],
        ];
  const cas = mismatched === 0 ? '' : `, ${mismatched} cas found another value`;
  const each = messagesPerOperation === null ? '' : `, or ${messagesPerOperation} for each request`;
  return [
    ['requests', `${all}: ${ok} ok${cas}, ${refused} refused, ${unknown} unknown`],
    ...(notBegun === 0 ? [] : [['', `${notBegun} more did not start: all clients were busy`]]),
    ...(messages === null ? [] : [['messages', `${messages}${each}`]]),
    ...describeTimes('latency', latencyMs, 'until the reply'),
    ...(visibleMs === null ? [] : describeTimes('spread', visibleMs, 'until all reads show an element')),
  ];
}

/** Each demand is a test case. One that is not decided is an error, so that a CI server does not show it as green. */
export function formatChallengeJunit(finished: FinishedChallenge): string {
  const { demands, seed, tookMs, again, output } = finished;
  const { name } = finished.challenge;
  const cases = demands.map((demand) => ({
    classname: name,
    name: demand.name,
    ms: 0,
    problem:
      demand.sentence === null
        ? null
        : {
            element: demand.verdict === 'violated' ? ('failure' as const) : ('error' as const),
            text: hideSecrets(again, [demand.sentence, ...drawWitness(demand), ...output, again].join('\n')),
          },
  }));
  return formatJunit('replab challenge', [{ name, ms: tookMs, properties: { seed }, cases }]);
}

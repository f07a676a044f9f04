/** A program without a retry fails alike at each commit. Its failures get half a screen, so that they bury no finding. */
import { shortenToCells } from '../../../lib/cells.ts';
import { fold } from '../../../lib/fold.ts';
import { count } from '../../../lib/text.ts';
import { cutOutMiddle } from '../../../model/read-report.ts';
import { shortenStatement } from '../../../model/trap-words.ts';
import type { CapturedRun } from '../program/captured-run.ts';
import { excerptOutput, nameFailure } from '../program/output.ts';
import type { TrappedRun } from './result.ts';
import { describeOrigin, nameCommit } from './run-text.ts';

const maxLines = 8;
const maxErrors = 3;

/** Each different error follows the commits at which it came. */
export function describeFailures(
  runs: readonly TrappedRun[],
  clean: CapturedRun,
  cells: number,
): readonly string[] {
  const crashed = runs.filter(({ program }) => program.crash).length;
  const exits = [...new Set(runs.map(({ program }) => program.exit))].join(' or ');
  // The errors of the stores take turns, so that those of the main store do not push out the others.
  const groups = [...Map.groupBy(runs, ({ target }) => target.storeIndex).values()]
    .flatMap((some) => [
      ...[...Map.groupBy(some, ({ program }) => nameFailure(program, clean)).values()].entries(),
    ])
    .toSorted(([a], [b]) => a - b)
    .slice(0, maxErrors)
    .map(([, equal]) => equal);
  const room = Math.floor(maxLines / groups.length);
  let unlisted = runs.length;
  const lines = groups.flatMap((equal) => {
    const output = excerptOutput(equal[0]!.program, groups.length === 1 ? 2 : 1, clean.output).map((line) =>
      runs.length > maxLines ? cutOutMiddle(line, cells - 3) : line,
    );
    const commits = [...Map.groupBy(equal, ({ target }) => nameCommit(target)).values()].slice(
      0,
      room - output.length,
    );
    const full = commits
      .flatMap((some) => [headCommit(some), ...describeOrigin(some[0]!), ...describeExtents(some)])
      .flatMap((line) => fold(line, cells - 1));
    unlisted -= commits.flat().length;
    const brief = commits.flatMap((some) => [headCommit(some), ...describeOrigin(some[0]!)]);
    const origins =
      [full, brief].find(({ length }) => length + output.length <= room) ?? commits.map(headCommit);
    return [...origins.map((line) => shortenToCells(line, cells - 1)), ...output];
  });
  return [
    `${count(runs.length, 'run')} ended with exit ${exits}${crashed === 0 ? '' : `; the server crashed in ${crashed}`}`,
    ...lines,
    ...(unlisted === 0 ? [] : [`and ${count(unlisted, 'more run')}; --json and --junit list all`]),
  ];
}

/** How far the runs of one commit have come. After a lost reply, that is one commit further than after a lost request. */
function describeExtents(runs: readonly TrappedRun[]): readonly string[] {
  // The first detail is the exit code, which the block states once.
  const extents = runs.map(({ details }) => details.slice(1));
  if (new Set(extents.map(String)).size === 1) return extents[0]!;
  return runs.flatMap(({ target }, at) => extents[at]!.map((line) => `${target.trap.effect}: ${line}`));
}

function headCommit(runs: readonly TrappedRun[]): string {
  const traps = runs.map(({ target }) => target.trap.effect);
  return `${nameCommit(runs[0]!.target)}, ${traps.join(', ')}: ${shortenStatement(runs[0]!.statement)}`;
}

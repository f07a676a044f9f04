import { fillLines } from '../../../../lib/fold.ts';
import { isGoalPart, labelGoalCommand, type GoalFindings } from '../../exercises/goal-parts.ts';
import type { LabTask } from '../../exercises/task.ts';
import { sentenceLines } from '../lab/command-lines.ts';
import { indented, prose, title, widthOfPage, type PageSetting } from '../lab/layout.ts';
import { lineText, safe, widthOf, widthOfLine, type Line, type Span } from '../../../text/line.ts';

export interface GoalRoom {
  /** The most rows that the goal may take, and the rows that cost the picture nothing. */
  readonly room: number;
  readonly easyRoom: number;
  /** The other label of the rule below the goal. */
  readonly right: string;
}

/** The text of a task, and its parts with their ticks. The sentence about the first miss is `left` if the rule has room for it. */
export function drawGoal(
  page: PageSetting,
  task: LabTask,
  findings: GoalFindings,
  { room, easyRoom, right }: GoalRoom,
): { readonly lines: readonly Line[]; readonly left: Line } {
  const { glyphs, size, ascii } = page;
  const missed = task.goal.find(({ line }) => findings.get(line)?.isMet === false);
  const finding = findings.get(missed?.line ?? 0);
  const miss = finding?.isMet === false ? finding.miss : null;
  const label = ` ${safe(miss ?? '', ascii)} `;
  const isInRule = miss !== null && widthOf(`${label} ${right} `) + 5 <= size.columns;
  const below = miss === null || isInRule ? [] : sentenceLines(page, miss, ' ', 'caution').slice(0, 2);
  const parts = task.goal.filter(isGoalPart).map((command) => {
    const isMet = findings.get(command.line)?.isMet;
    const open: Span = isMet === false ? ['caution', glyphs.replica] : ['dim', glyphs.unknown];
    return sentenceLines(
      page,
      labelGoalCommand(command),
      isMet ? ['good', glyphs.tick] : open,
      isMet ? 'good' : undefined,
    );
  });
  const text = prose(page, task.brief).filter((line) => lineText(line).trim() !== '');
  const listed = parts.flat();
  const ticks = text.length + listed.length <= easyRoom ? listed : packParts(page, listed);
  const tickRoom = Math.max(1, room - below.length - Math.min(2, text.length));
  // If not all parts fit, those that are met give way first.
  const firstOpen = ticks.findIndex(hasOpenPart);
  const from = Math.max(0, Math.min(firstOpen, ticks.length - tickRoom));
  const shown = ticks.slice(from, from + tickRoom);
  const textRoom = Math.max(1, room - below.length - shown.length);
  const more = title(`${glyphs.more} \`task\` shows the whole text.`, 'dim');
  return {
    lines: [...(text.length <= textRoom ? text : [...text.slice(0, textRoom - 1), more]), ...shown, ...below],
    left: isInRule ? [['caution', label]] : [],
  };
}

function hasOpenPart(line: Line): boolean {
  return line.some((span) => typeof span !== 'string' && (span[0] === 'caution' || span[0] === 'dim'));
}

/** Puts as many parts into a row as fit. */
function packParts(page: PageSetting, lines: readonly Line[]): readonly Line[] {
  return fillLines(lines, widthOfPage(page) + 1, widthOfLine).map((row) =>
    indented(row.flatMap((line, i) => (i === 0 ? line.slice(1) : [' ', ...line]))),
  );
}

import { count } from '../../../lib/text.ts';
import { blocksOf, introduceBlock, type Block } from '../../lab/lab.ts';
import { saidWithBusy } from '../../lab/step-output.ts';
import { safe, wrapLine, type Line } from '../line.ts';
import { plannedLines, ranLines, runningLines } from './command-lines.ts';
import { indented, prose, title, widthOfPage } from './layout.ts';
import type { LabModel } from './model.ts';
import { sectionsBefore } from './pages.ts';

/**
 * The chapter while it runs: prose, commands and their output. Parts that have not begun are hidden. The text before
 * the question is left out, because the reader has already read it.
 */
export function runPage(model: LabModel): readonly Line[] {
  const { sections } = model.chapter;
  const next = nextLine(model);
  const read = sectionsBefore(model);
  const lines: Line[] = [...earlierLines(model)];
  for (const section of sections) {
    const parts = section.parts.filter(({ line }) => next === null || line <= next);
    if (section.kind !== 'prose' || !parts.some((part) => part.kind === 'block')) continue;
    const isRead = read.includes(section);
    if (section.heading !== null && !isRead) lines.push(...gapAfter(lines), title(section.heading));
    for (const part of parts) {
      if (part.kind === 'text' && !isRead) lines.push(...gapAfter(lines), ...prose(model, part.markdown));
      if (part.kind === 'block') lines.push(...gapAfter(lines), ...blockLines(model, part.block, next));
    }
  }
  const isGap = lines[0]?.length === 0;
  return [...(isGap ? lines.slice(1) : lines), ...otherFailures(model)];
}

function gapAfter(lines: readonly Line[]): readonly Line[] {
  return lines.length > 0 ? [[]] : [];
}

/** The line of the first command without a result; null if all have run. */
function nextLine(model: LabModel): number | null {
  const commands = blocksOf(model.chapter).flatMap((block) => block.commands);
  return commands.find(({ line }) => model.stepAt(line) === undefined)?.line ?? null;
}

function blockLines(model: LabModel, block: Block, next: number | null): readonly Line[] {
  const told = introduceBlock(model.course.lab, block);
  const begun = block.commands.filter(({ line }) => next === null || line <= next);
  return [
    ...(told === null ? [] : [indented([['dim', told]])]),
    ...begun.flatMap((command) => {
      const step = model.stepAt(command.line);
      if (step !== undefined) return ranLines(model, command, step);
      return model.state.playing ? runningLines(model, command) : plannedLines(model, command);
    }),
  ];
}

/** Says that commands of earlier chapters ran first, because this chapter needs their results on its new cluster. */
function earlierLines({ chapter, state }: LabModel): readonly Line[] {
  const own = chapter.sections[0]!.line;
  const earlier = state.steps.filter(({ line }) => line < own).length;
  if (earlier === 0) return [];
  const text = `First, ${count(earlier, 'command')} of the earlier questions ran again, on a new cluster.`;
  return [indented([['dim', text]])];
}

/**
 * Failures without a command: a question that the run did not answer, a fault without an effect, or a mistake in the
 * file.
 */
function otherFailures(model: LabModel): readonly Line[] {
  const { course, state, ascii, glyphs } = model;
  return state.steps
    .filter(({ kind, verdict }) => kind !== 'command' && verdict !== 'passed')
    .flatMap((step) => {
      const text = `${glyphs.cut} ${course.lab.file}:${step.line}  ${saidWithBusy(step).replaceAll('\n', ' ')}`;
      return [
        [],
        ...wrapLine([['bad', safe(text, ascii)]], widthOfPage(model), 6, glyphs.more).map(indented),
      ];
    });
}

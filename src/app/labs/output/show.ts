import type { DocumentResult } from '../../cli/command.ts';
import { isOwnLab } from '../../commands/shared/lab-names.ts';
import { fold } from '../../../lib/fold.ts';
import { shellLines } from '../../../lib/shell-lines.ts';
import type { LabAid } from '../aid.ts';
import { wordFor } from '../catalogue.ts';
import { nameChallenge } from '../course/further-work.ts';
import { listHandoutSections, removeSolutions, writeHandout } from '../exercises/handout.ts';
import { listGradedTasks } from '../exercises/task.ts';
import { introduceBlock, type Block, type Lab, type LabPart, type Section } from '../lab.ts';
import { blankOut } from '../parse/placeholders.ts';
import { advise } from '../../../lib/advice.ts';

/** A lab as a page to read. */
export function describeLab(
  lab: Lab,
  { readable, width, called }: Pick<LabAid, 'readable' | 'width' | 'called'>,
): DocumentResult {
  const { name, file, front, engine } = lab;
  const sections = listHandoutSections(lab);
  const source = removeSolutions(lab);
  const challenge = isOwnLab(file) ? nameChallenge(name, called) : [];
  return {
    kind: 'document',
    json: { schema: 'replab.lab/1', name, file, engine, ...front, sections, source } as {
      readonly schema: string;
    },
    text: () => [readable(pageOf({ ...lab, sections }, width)), ...challenge].join('\n\n'),
    next: [advise('lab', null, [listGradedTasks(lab).length === 0 ? 'run' : 'solve', wordFor(lab)])],
  };
}

/** The file of a lab without its solutions, for students. */
export function describeHandout(lab: Lab): DocumentResult {
  const json = { schema: 'replab.lab-handout/1', name: lab.name, source: writeHandout(lab) };
  return { kind: 'document', json, text: () => json.source.trimEnd() };
}

/**
 * The lab's Markdown without the parts that only a run needs: front matter, the conditions of answers, placeholders.
 */
function pageOf(lab: Lab, width: number): string {
  const { front, sections } = lab;
  const { ddia, minutes } = front;
  const facts = [
    ...(minutes === null ? [] : [`${minutes} minutes`]),
    ...(ddia === null ? [] : [`chapter ${ddia.first} of DDIA (${ddia.second} in the second edition)`]),
  ];
  const text = sections.map((section) => sectionPage(lab, section, width)).join('\n\n');
  const hasValues = text.includes(blankOut('{{ a }}'));
  return [
    ...(facts.length === 0 ? [] : [facts.join(', ')]),
    ...(hasValues ? [`${blankOut('{{ a }}')} stands for a value that your own run gives.`] : []),
    text,
  ].join('\n\n');
}

function sectionPage(lab: Lab, { heading, parts }: Section, width: number): string {
  return [
    ...(heading === null ? [] : [headingPage(heading)]),
    ...parts.map((part) => partPage(lab, part, width)),
  ].join('\n\n');
}

/** In capitals, because not every terminal shows bold text. */
export function headingPage(heading: string): string {
  return `## ${heading.toUpperCase()}`;
}

function partPage(lab: Lab, part: LabPart, width: number): string {
  if (part.kind === 'text')
    return `${part.condition === undefined ? '' : '*Only if your run shows it:* '}${blankOut(part.markdown)}`;
  if (part.kind === 'question') return part.question.answers.map(({ text }) => `- ${text}`).join('\n');
  return blockPage(lab, part.block, width);
}

function blockPage(lab: Lab, block: Block, width: number): string {
  const told = introduceBlock(lab, block);
  // Code is indented by two.
  const lines = block.commands.flatMap(({ text, comment }) => [
    ...commentLines(comment, width - 2),
    ...shellLines(text, width - 2),
  ]);
  return [...(told === null ? [] : [told, '']), '```', ...lines, '```'].join('\n');
}

/** A comment as in the lab's file, but folded. */
export function commentLines(comment: string | null, width: number): readonly string[] {
  return comment === null ? [] : fold(comment, width - 2).map((line) => `# ${line}`);
}

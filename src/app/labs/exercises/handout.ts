import { createHash } from 'node:crypto';
import { chaptersOf, listPlainExplanations, type Lab, type LabPart, type Section } from '../lab.ts';
import { blankPoints } from '../parse/step-marks.ts';

/** The file for students. It also lacks the sentences of points, because they answer the questions above them. */
export function writeHandout(lab: Pick<Lab, 'source' | 'tasks' | 'sections'>): string {
  return blankPoints(removeSolutions(lab));
}

/** The Markdown of a lab without the example answers of its tasks, and without the ticks and explanations of plain questions. */
export function removeSolutions({
  source,
  tasks,
  sections,
}: Pick<Lab, 'source' | 'tasks' | 'sections'>): string {
  const examples = tasks.flatMap((task) => task.examples);
  const explained = listPlainExplanations({ sections });
  const isInExplanation = (at: number): boolean =>
    explained.some((one) => at >= one.line && at < (sections[sections.indexOf(one) + 1]?.line ?? Infinity));
  const boxes = new Set(
    chaptersOf({ sections }).flatMap(({ question }) =>
      question?.isPlain === true ? question.answers.map(({ line }) => line) : [],
    ),
  );
  const isInExample = (at: number): boolean =>
    examples.some(({ line, lastLine }) => at >= line && at <= lastLine);
  return source
    .split('\n')
    .map((text, i) => (boxes.has(i + 1) ? text.replace(/\[[ x]\]/i, '[ ]') : text))
    .filter((text, i) => !isInExplanation(i + 1) && !isInExample(i + 1) && !(text === '' && isInExample(i)))
    .join('\n');
}

/** The sections of a lab as its handout has them. */
export function listHandoutSections(lab: Pick<Lab, 'sections'>): readonly Section[] {
  const explained = listPlainExplanations(lab);
  return lab.sections
    .filter((one) => !explained.includes(one))
    .map((one) => ({ ...one, parts: one.parts.map(untick) }));
}

function untick(part: LabPart): LabPart {
  if (part.kind !== 'question' || part.question.isPlain !== true) return part;
  const answers = part.question.answers.map((answer) => ({ ...answer, expression: 'false' }));
  return { ...part, question: { ...part.question, answers } };
}

/** Identifies the text of a lab. A lab and its handout have the same digest, whatever their empty lines and trailing spaces. */
export function digestLab(lab: Pick<Lab, 'source' | 'tasks' | 'sections'>): string {
  return digestLines(
    writeHandout(lab)
      .split('\n')
      .map((line) => line.trimEnd()),
  );
}

/** Also reads the digests of older answer files, which include the sentences of points, and in those of 0.1.0 also trailing spaces. */
export function isDigestOf(lab: Pick<Lab, 'source' | 'tasks' | 'sections'>, digest: string): boolean {
  const lines = removeSolutions(lab).split('\n');
  return [digestLab(lab), digestLines(lines), digestLines(lines.map((line) => line.trimEnd()))].includes(
    digest,
  );
}

function digestLines(lines: readonly string[]): string {
  const text = lines.filter((line) => line.trim() !== '').join('\n');
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

import { createHash } from 'node:crypto';
import type { Lab } from '../lab.ts';

/** The Markdown of a lab without the example answers of its tasks. */
export function writeHandout({ source, tasks }: Pick<Lab, 'source' | 'tasks'>): string {
  const examples = tasks.flatMap((task) => task.examples);
  const isInExample = (at: number): boolean =>
    examples.some(({ line, lastLine }) => at >= line && at <= lastLine);
  return source
    .split('\n')
    .filter((text, i) => !isInExample(i + 1) && !(text === '' && isInExample(i)))
    .join('\n');
}

/** Identifies the text of a lab. A lab and its handout have the same digest, whatever their empty lines and trailing spaces. */
export function digestLab(lab: Pick<Lab, 'source' | 'tasks'>): string {
  return digestLines(
    writeHandout(lab)
      .split('\n')
      .map((line) => line.trimEnd()),
  );
}

/** In answer files from before 0.2.0, the digest includes trailing spaces. */
export function isDigestOf(lab: Pick<Lab, 'source' | 'tasks'>, digest: string): boolean {
  return digest === digestLab(lab) || digest === digestLines(writeHandout(lab).split('\n'));
}

function digestLines(lines: readonly string[]): string {
  const text = lines.filter((line) => line.trim() !== '').join('\n');
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

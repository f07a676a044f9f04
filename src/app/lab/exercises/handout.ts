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

/** Identifies the text of a lab. A lab and its handout have the same digest, whatever their empty lines. */
export function digestLab(lab: Pick<Lab, 'source' | 'tasks'>): string {
  const lines = writeHandout(lab)
    .split('\n')
    .filter((line) => line.trim() !== '');
  return createHash('sha256').update(lines.join('\n')).digest('hex').slice(0, 16);
}

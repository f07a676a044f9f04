/** The text of pages and labs without markup, for the search and for link previews. */
import type { Lab } from '../../src/app/labs/lab.ts';
import { withoutLabTitle } from '../../src/app/labs/parse/lab-syntax.ts';
import { dependsOnRun } from '../../src/app/labs/player/step-screen.ts';

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'" };
/** A link preview shows about this many characters. */
const summaryLength = 200;

export function readText(html: string): string {
  return html
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll(/&(#?\w+);/g, (whole, name: string) => entities[name] ?? whole)
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** The prose before a lab's first heading, or else the brief of its task. Neither gives an answer away. */
export function readOpening({ sections, tasks }: Lab): string {
  const opening = sections[0]!.parts.flatMap((part) =>
    part.kind === 'text' && !dependsOnRun(part) ? withoutLabTitle(part.markdown) : [],
  );
  const markdown = opening.join(' ').trim() || (tasks[0]?.brief ?? '');
  return markdown.replaceAll(/[*`[]|\]\(.*?\)/g, '').replaceAll(/\s+/g, ' ');
}

/** The first sentence, and as many more as a link preview has room for. */
export function summarize(text: string): string {
  const [first = '', ...others] = text.split(/(?<=[.?!]) /);
  let summary = first;
  for (const sentence of others) {
    // A sentence with a colon at its end introduces a block, which the preview lacks.
    if (summary.length + sentence.length >= summaryLength || sentence.endsWith(':')) break;
    summary += ` ${sentence}`;
  }
  return summary.replace(/:$/, '.');
}

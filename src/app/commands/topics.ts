import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ownFile } from './own-files.ts';

/** A help page about a topic that concerns several commands. `replab help NAME` prints it. */
export interface Topic {
  readonly name: string;
  /** The title of the page, without the topic's name. */
  readonly summary: string;
  /** Markdown. */
  readonly text: string;
}

/** The pages of `docs/`. */
export function readTopics(): readonly Topic[] {
  const dir = ownFile('docs');
  return readdirSync(dir)
    .filter((file) => file.endsWith('.md'))
    .toSorted()
    .map((file) => {
      const text = readFileSync(join(dir, file), 'utf8');
      const title = text.slice(0, text.indexOf('\n'));
      return { name: file.slice(0, -'.md'.length), summary: title.slice(title.indexOf(': ') + 2), text };
    });
}

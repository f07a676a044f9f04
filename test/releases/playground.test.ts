/** Today's playground opens the links that the page of each release wrote. `playground/links.ts` records them. */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readTasks } from '../../.config/build-playground.ts';
import { examples } from '../../src/app/labs/playground/examples.ts';
import { decodeLink, encodeLink, findLinkWarning } from '../../src/app/labs/playground/link.ts';
import type { Recording } from '../../src/app/labs/playground/recording.ts';
import { formatValues } from '../../src/app/labs/playground/reply.ts';
import { recordStory } from '../../src/app/labs/playground/session.ts';
import { root } from '../support/root.ts';
import { linksName, type PlayedLink } from './playground/links.ts';

const releases = globSync(`*/${linksName}`, { cwd: import.meta.dirname }).map(dirname);

/** What the page shows at the end of a story. */
function readEnd({ steps, flights, frames }: Recording): Omit<PlayedLink, 'link'> {
  const { verdicts, data } = frames.at(-1)!;
  const lines = steps.map(({ line, command, node, reply }, i) => {
    const dropped = command.kind === 'drop' ? flights[command.flight] : undefined;
    const words = [dropped === undefined ? line : `drop "${dropped.label}" to ${dropped.to}`];
    if (node !== null || reply?.why !== null) words.push(reply?.text ?? 'waits…');
    if (verdicts.has(i)) words.push(verdicts.get(i)!.mark);
    return words.join(' ');
  });
  return { story: lines, values: Object.values(data).map(({ values }) => formatValues(values)) };
}

test('each release with a playground has links', () => {
  expect(releases).toEqual(expect.arrayContaining(['c626d1e7', '73d7577c']));
});

describe.for(releases)('the links of %s', (release) => {
  const all = JSON.parse(readFileSync(join(import.meta.dirname, release, linksName), 'utf8')) as PlayedLink[];
  const written = all.filter(({ link }) => link.startsWith('v='));

  test('name examples and tasks that exist', () => {
    const named = all.filter((played) => !written.includes(played)).map(({ link }) => link);
    const gallery = [
      ...examples.map(({ name }) => `example=${name}`),
      ...readTasks(root).map(({ name }) => `task=${name}`),
    ];
    expect(named).toContain('example=split-brain');
    expect(named.filter((link) => !gallery.includes(link))).toEqual([]);
  });

  test.for(written)(
    'are read whole, and have the same outcome without a notice: $link',
    ({ link, ...outcome }) => {
      const decoded = decodeLink(link);
      const recording = recordStory(decoded.story);
      const listParts = (text: string) =>
        [...new URLSearchParams(text)].filter(([name]) => name !== 'v' && name !== 'outcome');
      expect(listParts(encodeLink(recording, decoded.annotation))).toEqual(listParts(link));
      expect(readEnd(recording)).toEqual(outcome);
      expect(findLinkWarning(decoded, recording)).toBeNull();
    },
  );
});

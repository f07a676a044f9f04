/** The stored data of a release, and the answers that the release itself gave about them. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { splitWords } from '../../../src/lib/shell-words.ts';

export const answersName = 'stored-answers.json';

export interface Answer {
  readonly line: string;
  /** Each document of the output, with the chosen fields. Absent: the command only has to succeed. */
  readonly documents?: readonly unknown[];
}

export function readAnswers(releaseFolder: string): Readonly<Record<string, readonly Answer[]>> {
  return JSON.parse(readFileSync(join(releaseFolder, answersName), 'utf8')) as Record<string, Answer[]>;
}

/** A record has the JSON names of its release. This gives today's names to the same values. */
export function withTodaysNames({ line, documents }: Answer): Answer {
  const rename = (document: Record<string, unknown>): object => {
    if (line.startsWith('log ') && 'client' in document) {
      const { client, seq, result, ...entry } = document;
      return { ...entry, writes: [{ client, seq, result }] };
    }
    if (line.startsWith('token show ') && 'counts' in document) {
      const { leaderReads, followerReads, ...counts } = document['counts'] as Record<string, unknown>;
      const reads = Object.entries({ leader: leaderReads, follower: followerReads });
      const readsAt = Object.fromEntries(reads.filter(([, count]) => Number(count) > 0));
      return { ...document, counts: { readsAt, ...counts } };
    }
    return document;
  };
  return { line, ...(documents && { documents: (documents as Record<string, unknown>[]).map(rename) }) };
}

export function documentsOf(stdout: string): readonly unknown[] {
  return stdout
    .split(/^(?=\{)/m)
    .filter(Boolean)
    .map((text) => JSON.parse(text) as unknown);
}

/** `$DIR` is the folder of the data, `$CURSOR` the last cursor in changes.ndjson, and `$RUN` the kept run of a lab. */
export function wordsOf(line: string, recipe: string, dir: string): readonly string[] {
  const split = splitWords(line);
  if (split.type !== 'words') throw new Error(`This is no command line: ${line}`);
  const runs = join(dir, 'replab/.labs');
  const lastChange = () =>
    documentsOf(readFileSync(join(dir, 'changes.ndjson'), 'utf8')).at(-1) as { readonly cursor: string };
  const words = split.words.map(({ text }) =>
    text
      .replace('$DIR', dir)
      .replace('$CURSOR', () => lastChange().cursor)
      .replace('$RUN', () => join(runs, readdirSync(runs).toSorted()[0]!)),
  );
  return words[0] === 'up' ? [...words, '-c', recipe] : words;
}

/** Decides which results a team has accepted. docs/accepting.md has the rules. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { matchExtension } from '../../../cluster/user-files/read.ts';
import { requireWritable } from '../../../cluster/user-files/replace.ts';
import { quoteWord, splitWords } from '../../../lib/shell-words.ts';
import { hidePasswords } from '../../../lib/url-password.ts';
import { hideSecrets } from '../../../lib/command-secrets.ts';
import type { Context } from '../../cli/command.ts';
import type { TestedProgram } from '../program/tested-program.ts';
import type { AcceptedEntry, AcceptedResult, AcceptedSection, AcceptedWords } from './accepted-file.ts';

export type { AcceptedResult };

export interface AcceptOptions {
  readonly accept: boolean;
  readonly accepted: string | null;
}

export interface AcceptedResults {
  readonly path: string;
  find(result: AcceptedResult): Pick<AcceptedEntry, 'reason' | 'places'> | undefined;
  /** The commands whose entries have this result. */
  listCommands(result: AcceptedResult): readonly string[];
  /** The entries that no longer occur. `isWhole`: replab has judged all that the command does. */
  listGone(
    present: readonly AcceptedResult[],
    wasTried: (entry: AcceptedResult) => boolean,
    isWhole: boolean,
  ): readonly AcceptedResult[];
  /** Only with `--accept`. Afterwards, `find` finds the added results. */
  save(added: readonly AcceptedResult[], gone: readonly AcceptedResult[]): void;
}

export function locateAccepted(
  { optionsFile }: Pick<Context, 'optionsFile'>,
  { accepted }: AcceptOptions,
): string {
  return accepted ?? matchExtension(join(dirname(optionsFile ?? '.'), 'replab.accepted.yaml'));
}

/** Throws `usage`, so call it before the cluster starts. */
export async function openAccepted(
  context: Context,
  { command, hideSecrets: hide }: Pick<TestedProgram, 'command' | 'hideSecrets'>,
  section: AcceptedSection,
  options: AcceptOptions,
  allowed: AcceptedWords,
): Promise<AcceptedResults> {
  const { accept, accepted } = options;
  const owner = section === 'stale-reads' ? 'run' : section;
  const path = locateAccepted(context, options);
  if (accept && path === 'none')
    throw usageError(owner, '--accept needs a file to write, but --accepted is none.');
  if (accept) requireWritable(owner, path);
  else if (path === 'none' || (accepted === null && !existsSync(path)))
    return { path, find: () => undefined, listCommands: () => [], listGone: () => [], save() {} };
  else if (!existsSync(path))
    throw usageError(owner, `--accepted names ${path}, but there is no such file. --accept makes it.`);
  const { AcceptedFile } = await import('./accepted-file.ts');
  const clean = (result: AcceptedResult): AcceptedResult => hideInResult(result, hide);
  const readFile = () => new AcceptedFile(owner, path, section, allowed, hide);
  // The parsed YAML is many times larger than its entries, so only these stay in memory.
  let { entries } = readFile();
  const line = hideSecrets(command.map((word) => quoteWord(hidePasswords(word))).join(' '));
  const isOwn = (entry: AcceptedEntry): boolean => entry.command === '' || isSameCommand(entry.command, line);
  const listSame = (result: AcceptedResult, among: readonly AcceptedEntry[]): readonly AcceptedEntry[] => {
    const key = identify(result);
    // A statement belongs to one program, but all programs share the scenarios of a drill.
    return among.filter((entry) => identify(entry) === key && (section !== 'drill' || isOwn(entry)));
  };
  const find = (result: AcceptedResult, among: readonly AcceptedEntry[]): AcceptedEntry | undefined =>
    listSame(result, among).find((entry) =>
      (result.places ?? []).every((location) => entry.places?.includes(location)),
    );
  return {
    path,
    find: (result) => find(clean(result), entries),
    listCommands(result) {
      const key = identify(clean(result));
      return entries.flatMap((entry) => (identify(entry) === key ? entry.command : []));
    },
    listGone(present, wasTried, isWhole) {
      const keys = new Set(present.map(clean).map(identify));
      return entries.filter(
        (entry) =>
          !keys.has(identify(entry)) &&
          isOwn(entry) &&
          (wasTried(entry) || (isWhole && entry.command !== '')),
      );
    },
    save(added, gone) {
      // A person or another command may have changed the file during the run.
      const file = readFile();
      const goneKeys = new Set(gone.map(identify));
      for (const entry of file.entries) if (isOwn(entry) && goneKeys.has(identify(entry))) file.remove(entry);
      for (const result of added.map(clean)) {
        if (find(result, file.entries) !== undefined) continue;
        const own = listSame(result, file.entries).find(isOwn);
        const locations = [...new Set([...(own?.places ?? []), ...(result.places ?? [])])].toSorted();
        if (own !== undefined) file.setLocations(own, locations);
        else file.add({ ...result, places: locations, command: line, reason: '' });
      }
      file.write();
      entries = file.entries;
    },
  };
}

/**
 * Compares two command lines whose passwords are hidden. Releases differ in how much they hide: 0.5.0 stored
 * `;password={a&b}` as `;password=…&b}`, and today it is `;password=…`. So within a word, `…` stands for any text.
 */
function isSameCommand(stored: string, line: string): boolean {
  if (stored === line) return true;
  const [old, current] = [splitWords(stored), splitWords(line)];
  if (old.type !== 'words' || current.type !== 'words' || old.words.length !== current.words.length)
    return false;
  return old.words.every(({ text }, i) => {
    const other = current.words[i]!.text;
    return mayHide(text, other) || mayHide(other, text);
  });
}

function mayHide(hidden: string, word: string): boolean {
  const parts = hidden.split('…').map((part) => RegExp.escape(part));
  return new RegExp(`^${parts.join('.+')}$`, 's').test(word);
}

function hideInResult(result: AcceptedResult, hide: (text: string) => string): AcceptedResult {
  return { ...result, statement: normalize(hide(result.statement)), places: result.places?.map(hide) ?? [] };
}

/** Caches `identify`, because each lookup calls it for all entries. */
const identities = new WeakMap<AcceptedResult, string>();

function identify(entry: AcceptedResult): string {
  return identities.getOrInsertComputed(entry, buildIdentity);
}

function buildIdentity({ statement, trap, result }: AcceptedResult): string {
  return [normalize(statement), trap, result].join('\n');
}

function normalize(statement: string): string {
  return statement.replaceAll(/\s+/g, ' ').trim();
}

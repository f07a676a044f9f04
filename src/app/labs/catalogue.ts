import { existsSync, lstatSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { explainUnreadable, readUserFile } from '../../cluster/user-files/read.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import {
  findLabFile,
  labNames,
  labsHere,
  ownLabs,
  isOwnLab,
  suiteNames,
  versionsFolder,
} from '../commands/shared/lab-names.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { findEngineOf } from '../../engines/engine-names.ts';
import { closestWord } from '../../lib/closest-word.ts';
import { tryOr } from '../../lib/try-or.ts';
import { quoteWord } from '../../lib/shell-words.ts';
import type { Lab } from './lab.ts';
import { mistake } from './parse/mistake.ts';
import { readLab } from './parse/read-lab.ts';
import { courseLabs } from './course/syllabus.ts';

const namePattern = /^[a-z0-9][a-z0-9-]{0,39}$/;

/** Says in a sentence why this cannot be the name of a Markdown lab, as files of answers record it; null if it can. */
export function labNameFault(name: string): string | null {
  return namePattern.test(name) ? null : 'The name of a lab is small letters, digits and dashes, at most 40.';
}

/** `quorum` for quorum.md. Any other file goes by its whole name, so that it is not taken for a lab of the course. */
function nameLab(path: string): string {
  const file = basename(path);
  const stem = file.replace(/\.md$/i, '');
  if (stem !== file && namePattern.test(stem)) return stem;
  // The reader's progress is stored under the name, which must be one word. No lab of the course has a dot in its name.
  const word = file.replaceAll(/[\s\p{Cc}\p{Cf}]/gu, '_');
  return word.includes('.') ? word : `./${word}`;
}

/**
 * The file or folder that a word of the command line means; null if there is none. The word is the name of a lab in `dir`,
 * or a path. Without `dir`, it is one of the labs that come with replab, then a lab of the current folder, then a number
 * of the course.
 */
function findLabPath(dir: string | null, asked: string): string | null {
  if (/\.md$/i.test(asked)) return resolve(asked);
  const folder = dir ?? ownLabs();
  if (labNames(folder).includes(asked)) return findLabFile(folder, asked);
  const near = resolve(findLabFile('', asked));
  if (dir === null && existsSync(near)) return near;
  const numbered = dir === null && /^\d+$/.test(asked) ? courseLabs[Number(asked) - 1] : undefined;
  if (numbered !== undefined) return findLabFile(folder, numbered);
  return asked !== '' && existsSync(asked) ? resolve(asked) : null;
}

/** Whether a word of `lab run` means a folder, and so all labs in it. */
export function isLabFolder(dir: string | null, asked: string): boolean {
  const path = findLabPath(dir, asked);
  return path === resolve(asked) && tryOr(() => statSync(path).isDirectory(), false);
}

/** Opens the labs that the words of `lab run` mean. Throws `no-such-lab`, and `no-labs` for a folder without any. */
export function openAsked(dir: string | null, words: readonly string[]): Opened {
  const parts = words.map((word) => {
    if (!isLabFolder(dir, word)) return openEach([word], (name) => openLab(dir, name));
    const names = suiteNames(word);
    if (names.length === 0) throw noLabsError(word, '.md or .replab');
    return openAll(word, names);
  });
  return { labs: parts.flatMap(({ labs }) => labs), faulty: parts.flatMap(({ faulty }) => faulty) };
}

export function noLabsError(dir: string, extensions: string): ReplabError {
  return new ReplabError('no-labs', { dir, detail: `No file in it ends in ${extensions}` });
}

/** Opens a lab by its name, its number or its path. Throws `no-such-lab`, `bad-lab`. */
export function openLab(dir: string | null, asked: string): Lab {
  const path = findLabPath(dir, asked);
  if (path !== null) return readFrom(path, asked);
  const folder = dir ?? ownLabs();
  const names = labNames(folder);
  const isNumber = dir === null && /^\d+$/.test(asked);
  const isPath = /[./]/.test(asked);
  if (isPath) throw noSuchFileError(asked);
  throw new ReplabError('no-such-lab', {
    lab: asked,
    dir: fileText(folder),
    isOwn: dir === null,
    ...(isNumber ? { detail: `The labs of the course have the numbers 1 to ${courseLabs.length}` } : {}),
    meant: names.find((name) => name === `exercise-${asked}`) ?? closestWord(asked, names),
  });
}

/**
 * The lab as it runs when `--engine` names this engine: its version in the folder `engines/` if that is for the engine,
 * else the lab itself. Null if neither is for the engine. Throws `bad-lab`.
 */
export function findLabOn(lab: Lab, engine: string, isCompared = false): Lab | null {
  const { name } = findEngineOf(engine);
  const version = listVersions(lab).find(
    (one) =>
      one.front.engines.includes(name) && (isCompared || one === lab || !one.front.notAlone.includes(name)),
  );
  return version === undefined ? null : readLab(lab.name, version.file, version.source, engine);
}

/** All engines on which a lab runs. Throws `bad-lab`. */
export function listLabEngines(lab: Lab): readonly string[] {
  return [
    ...new Set(
      listVersions(lab)
        .toReversed()
        .flatMap(({ front }) => front.engines),
    ),
  ];
}

function listVersions(lab: Lab): readonly Lab[] {
  const path = findLabFile(
    resolve(dirname(lab.file), versionsFolder),
    basename(lab.file).replace(/\.md$/i, ''),
  );
  return existsSync(path) ? [readFrom(path, lab.name), lab] : [lab];
}

/** A file that is not a valid lab. */
export interface FaultyLab {
  readonly name: string;
  readonly file: string;
  readonly error: ReplabError<'bad-lab'>;
}

export interface Opened {
  readonly labs: readonly Lab[];
  readonly faulty: readonly FaultyLab[];
}

/**
 * Opens all labs of a folder, in the order of the chapter. Labs that show the same topic are sorted by `order`, and labs
 * that show none come last. The labs that come with replab have the order of the course.
 */
export function openAll(dir: string, names = labNames(dir)): Opened {
  const open = (name: string): Lab => readFrom(findLabFile(dir, name), name, dirname(name));
  const { labs, faulty } = openEach(names, open, (name) => name);
  const inOrder = labs.toSorted(
    (a, b) =>
      (findLabNumber(a) ?? 0) - (findLabNumber(b) ?? 0) ||
      compareRefs(a.front.notes[0] ?? '99', b.front.notes[0] ?? '99') ||
      a.front.order - b.front.order ||
      (a.name < b.name ? -1 : 1),
  );
  return { labs: inOrder, faulty };
}

/** The number of a lab in the course; null for a user's own file. */
export function findLabNumber({ name, file }: Lab): number | null {
  return isOwnLab(file) && courseLabs.includes(name) ? courseLabs.indexOf(name) + 1 : null;
}

/** Opens the labs that `openLab` finds by name: those that come with replab, then those of the current folder. */
export function openNamed(): Opened {
  const own = openAll(ownLabs());
  const here = openEach(labsHere(), (name) => readFrom(findLabFile(resolve(), name), name));
  return { labs: [...own.labs, ...here.labs], faulty: [...own.faulty, ...here.faulty] };
}

/** Opens all valid labs: a faulty file does not stop the others. Throws errors that are not about a file. */
export function openEach(
  names: readonly string[],
  open: (name: string) => Lab,
  nameFaulty = (name: string): string => basename(name).replace(/\.md$/i, ''),
): Opened {
  const labs: Lab[] = [];
  const faulty: FaultyLab[] = [];
  for (const name of names) {
    try {
      labs.push(open(name));
    } catch (error) {
      faulty.push(faultyLab(nameFaulty(name), error));
    }
  }
  return { labs, faulty };
}

/** Describes a file that caused the error `bad-lab`. Throws every other error again. */
export function faultyLab(name: string, error: unknown): FaultyLab {
  if (!(error instanceof ReplabError) || error.code !== 'bad-lab') throw error;
  return { name, file: String(error.facts['file']), error };
}

/** The words for a lab in a command line: its name if it comes with replab, else its file; and its engine. */
export function wordFor({
  name,
  file,
  engine = null,
  front,
}: Pick<Lab, 'name' | 'file'> & Partial<Pick<Lab, 'engine' | 'front'>>): string {
  const isNamed = isOwnLab(file) && front?.notAlone.includes(engine ?? '') !== true;
  return `${isNamed ? name : quoteWord(file)}${engine === null ? '' : ` --engine ${engine}`}`;
}

/** Sorts `1.9` before `1.10`. */
export function compareRefs(a: string, b: string): number {
  const [x, y] = [a.split('.').map(Number), b.split('.').map(Number)];
  const at = x.findIndex((number, i) => number !== y[i]);
  if (at < 0) return x.length - y.length;
  return at >= y.length ? 1 : x[at]! - y[at]!;
}

/** `subfolder` becomes a part of the lab's name, so that a report can tell `a/crash.replab` from `b/crash.replab`. */
function readFrom(path: string, asked: string, subfolder = '.'): Lab {
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) throw noSuchFileError(asked, path);
  const name = subfolder === '.' ? nameLab(path) : join(subfolder, nameLab(path));
  return readLab(name, fileText(path), readText(path));
}

function noSuchFileError(asked: string, path = resolve(asked)): ReplabError {
  const dir = fileText(path);
  return new ReplabError('no-such-lab', { lab: asked, dir, detail: `There is no file ${dir}`, meant: null });
}

/** Throws `bad-lab`, also for a pipe, because to read one would wait for its writer. */
function readText(path: string): string {
  try {
    return readUserFile(path, inputLimits.lab, { keepLineEnds: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const why = explainUnreadable(error, path);
    throw mistake(
      fileText(path),
      1,
      error instanceof ReplabError ? why : `It cannot be read: ${code}. ${why}`,
    );
  }
}

/** The path relative to the current folder if the file is below it, so that terminals and GitHub can link it. */
function fileText(path: string): string {
  const near = relative(process.cwd(), path);
  return near === '' || near.startsWith('..') ? path : near;
}

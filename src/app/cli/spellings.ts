import { existsSync } from 'node:fs';
import { findSpelled, lowerAscii, respellWords } from '../../lib/spelling.ts';
import { modeNames } from '../../replication/modes.ts';
import type { Arg, Command, Option } from './command.ts';
import { wordsOfPlaceholder } from './completes.ts';

/** An argument or an option with a value. */
export type Valued = Pick<Arg<unknown> | Option<unknown>, 'placeholder' | 'completes' | 'spelling'>;

interface Slot {
  readonly of: Valued;
  /** The arguments before this word, in their canonical spelling. */
  readonly before: readonly string[];
}

/** Gives a typed value its canonical spelling. */
export type Spelling = (typed: string, slot: Slot) => string;

/** Each applies only where its word is a possible value. */
const otherNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    postgresql: 'postgres',
    pg: 'postgres',
    true: 'on',
    yes: 'on',
    false: 'off',
    no: 'off',
    list: 'ls',
    ls: 'list',
  }),
);

/** The one of `words` that the user means; the text in small letters if there is none. */
export function respellAs(typed: string, words: readonly string[]): string {
  const lower = lowerAscii(typed);
  return findSpelled(lower, words) ?? words.find((word) => word === otherNames.get(lower)) ?? lower;
}

function listKnownWords({ placeholder, completes }: Valued): readonly string[] {
  const offered = completes?.kind === 'words' ? completes.words({ root: '', cluster: () => null }, []) : [];
  return [...wordsOfPlaceholder(placeholder), ...offered.map(({ word }) => word)];
}

const asTyped: Spelling = (typed) => typed;

const ownWords: Spelling = (typed, { of }) => {
  // In a count, 1k is no size and 1M no time. The error must quote it as it was typed.
  if (/^(?:N|K|BY|RATE)$/.test(of.placeholder ?? '') && /^[\d.]+[kmg](?:\/s)?$/i.test(typed)) return typed;
  return respellWords(typed, of.placeholder === 'SIZE')
    .split(',')
    .map((word) => (/\d/.test(word) ? word : respellAs(word, listKnownWords(of))))
    .join(',');
};

/** Only the name before the version has other spellings. */
export const engineSpelling: Spelling = (typed, slot) =>
  typed.replace(/^[^@]+/, (name) => ownWords(name, slot));

/**
 * Completes a unique prefix of a mode: `multi` is multi-leader. `leader` is not unique, although only leaderless begins
 * with it: the other two modes have it after their hyphen, and a user would mean one of those.
 */
const modeWord: Spelling = (typed, slot) => {
  const word = ownWords(typed, slot);
  const matches = modeNames.filter((name) => name.startsWith(word) || name.includes(`-${word}`));
  return matches.length === 1 ? matches[0]! : word;
};

/** A file keeps its name, also if that looks like a word of replab. */
function wordOrFile(words: RegExp): Spelling {
  return (typed) => (words.test(typed) && !existsSync(typed) ? respellWords(typed) : typed);
}

function lowerPart(part: RegExp): Spelling {
  return (typed) => typed.replace(part, lowerAscii);
}

const setting: Spelling = (typed, slot) => {
  const [, typedName, value] = /^([^=]+)=(.*)$/s.exec(typed) ?? [];
  if (typedName === undefined || value === undefined) return typed;
  const { completes } = slot.of;
  const settings = (completes?.kind === 'words' ? completes.settings : undefined) ?? [];
  const name = respellAs(
    typedName.trim(),
    settings.map((one) => one.name),
  );
  const of = settings.find((one) => one.name === name) ?? { placeholder: 'WORDS' };
  return `${name}=${respell('up', name, value, { ...slot, of })}`;
};

function each(keys: string, spelling: Spelling): readonly (readonly [string, Spelling])[] {
  return keys.split(' ').map((key) => [key, spelling]);
}

/**
 * Says which values are words of replab, and which are text of users. A key is a placeholder, or `COMMAND.NAME` for one
 * argument or option. Choices such as `on|off` need no row, and neither does a value that declares its `spelling`.
 */
const spellings: ReadonlyMap<string, Spelling> = new Map([
  ...each(
    'KEY VALUE WORD NAME NAME[=WHICH] FILE PATH DIR URL JSON STATEMENTS EXPRESSION PATTERN TABLE[.COLUMN] COMMAND PROBE cas.words',
    asTyped,
  ),
  ...each(
    'N K K,… BY DURATION [NODE:]DURATION TIME SECONDS MS N|Kn N|NAMES SIZE RATE PERCENT SHARE',
    ownWords,
  ),
  ...each('NODE NODES NODE,… NODE|REGION REGION REGION,… GROUPS FROM:TO WHERE WORDS FAULT ID', ownWords),
  ...each('GUARANTEE,… CLAIM,… LANES CLASSES CODE events.name *.region', ownWords),
  ...each('HISTORY RUN', wordOrFile(/^(?:l\d+|manual)$/i)),
  ...each('up.engine *.with engines.engine engines.server', engineSpelling),
  ['*.mode', modeWord],
  ['NAME=VALUE', setting],
  ['[NODE:]NAME=VALUE', lowerPart(/^n\d+:/i)],
  ['FACTOR', (typed) => typed.replace(/,(?=\d{1,2}$)/, '.')],
  ['POSITION', lowerPart(/@N(?=\d)/g)],
  [
    'FILE|TEXT',
    (typed) => (existsSync(typed) ? typed : typed.replace(/^as:|^[\d=]+@[\dn@/.,=;+]+$/i, lowerAscii)),
  ],
  ['TARGET', lowerPart(/^[a-z]+:/i)],
  ['up.homes', lowerPart(/:[^:,]*(?=,|$)|^none$/gi)],
  ['up.publish', lowerPart(/^all$/i)],
  // A page size is a power of two, so 8KB can only mean 8192.
  [
    'up.page-size',
    (typed) => lowerAscii(typed).replaceAll(/(\d+) ?k(?:i?b)?\b/g, (_, size) => String(Number(size) * 1024)),
  ],
  ['up.conflict', (typed, slot) => (typed.includes('=') ? lowerPart(/^custom=/i) : ownWords)(typed, slot)],
  ['up.latency', wordOrFile(/^[a-z-]+$|^[\d.,]+\s?[a-z]+$|^[^{/]+=/i)],
  ['disk.value', (typed, { before }) => (before[1] === 'slow' ? respellWords(typed) : typed)],
  ['sink.action', (typed, { before }) => (before.length === 1 ? lowerAscii(typed) : typed)],
]);

/** The name under which the table has the values of a command. All that start a cluster have the options of `up`. */
export function spelledAs({ name, takesModeOptions }: Command): string {
  return takesModeOptions === undefined ? name : 'up';
}

/** Null: the table lacks a row for it, which a test reports. */
export function findSpelling(command: string, name: string, of: Valued): Spelling | null {
  const own = of.spelling ?? spellings.get(`${command}.${name}`) ?? spellings.get(`*.${name}`);
  if (own !== undefined) return own;
  const isChoice = of.completes?.kind === 'words' && of.completes.fixed !== undefined;
  if (isChoice || wordsOfPlaceholder(of.placeholder).length > 0) return ownWords;
  return spellings.get(of.placeholder ?? '') ?? null;
}

/** The canonical spelling of the value of an argument or option. Commands see no other. */
export function respell(command: string, name: string, typed: string, slot: Slot): string {
  return (findSpelling(command, name, slot.of) ?? asTyped)(typed, slot);
}

/** True if no part of the value is text of a user. */
export function hasOnlyOwnWords(command: string, name: string, typed: string, { of, before }: Slot): boolean {
  const spelling = findSpelling(command, name, of);
  if (spelling === setting) return !/^(?:homes|publish|conflict)=/i.test(typed);
  const isOwn = spelling === ownWords || spelling === engineSpelling || spelling === modeWord;
  return isOwn || (command === 'disk' && before[1] === 'slow');
}

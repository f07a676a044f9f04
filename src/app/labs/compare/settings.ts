/**
 * Turns `--vary` and `--set` into the settings of each row. `--vary mode=leaderless --vary r+w=1,1+3 --set nodes=5` gives:
 *
 *     nodes=5 mode=leaderless r=1 w=1
 *     nodes=5 mode=leaderless r=1 w=3
 */
import { policyWords } from '../../../cluster/client/session/read-policy.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { wordFrom, wordsOfPlaceholder, type Candidate, type Completes } from '../../cli/completes.ts';
import { UsageError } from '../../cli/params.ts';
import { loadOptions } from '../../commands/checks/load-options.ts';
import { upCommand } from '../../commands/clusters/up.ts';
import type { Option } from '../../cli/command.ts';

/** Values by the name of their option. */
export type Settings = Readonly<Record<string, string>>;

/** One `--vary`. */
export interface Varied {
  /** As typed, such as `sync` or `r+w`. */
  readonly title: string;
  readonly choices: readonly Choice[];
}

/** One value of a `--vary`. */
export interface Choice {
  readonly text: string;
  readonly settings: Settings;
}

/** Options that would start a program, that decide when the story or its clients end, or that `shop` does not use. */
const notSettings = new Set([
  'program',
  'setup',
  'foreground',
  'port',
  'for',
  'ops',
  'max-history',
  'heal',
  'keys',
]);

/** If both commands have an option, such as `r`, it is that of `up`. */
const settingOptions: ReadonlyMap<string, Option<unknown>> = new Map(
  Object.entries({ ...loadOptions, ...upCommand.options }).filter(([name]) => !notSettings.has(name)),
);

const listSettingWords = (): readonly Candidate[] =>
  [...settingOptions].flatMap(([name, { summary, placeholder, completes }]) => [
    { word: `${name}=`, means: summary },
    ...listValues(name, placeholder, completes).map((word) => ({ word: `${name}=${word}` })),
  ]);

/** Adds completion, and lets the user type names and known values in capitals. `up` and `load` respell the other values. */
export function withSettingWords<T>(option: Option<T>): Option<T> {
  const spelling = (typed: string): string => {
    const lower = typed.toLowerCase();
    const isKnown = listSettingWords().some(({ word }) => word === lower);
    return isKnown ? lower : typed.replace(/^[^=]*/, (name) => name.toLowerCase());
  };
  return { ...option, completes: wordFrom(listSettingWords), spelling };
}

function listValues(
  name: string,
  placeholder: string | null,
  completes: Completes | undefined,
): readonly string[] {
  if (name === 'read') return policyWords;
  return (
    (completes?.kind === 'words' ? completes.fixed : undefined) ?? wordsOfPlaceholder(placeholder ?? 'on|off')
  );
}

/** For `compare --engine postgres`, and the other options that a user knows from `up` and `load`. */
export const misplacedSettings: ReadonlyMap<string, string> = new Map(
  Array.from(settingOptions.keys(), (name) => [
    `--${name}`,
    `${name} is a setting. Write \`--set ${name}=VALUE\`, or \`--vary ${name}=A,B\`.`,
  ]),
);

export function parseVaried(given: string): Varied {
  const { title, value } = splitSetting(given, 'a setting and its values, such as sync=0,1,all');
  const texts = value.split(value.includes(';') ? ';' : ',').map((text) => text.trim());
  if (texts.includes('')) throw new UsageError('a value before and after each comma');
  return { title, choices: [...new Set(texts)].map((text) => ({ text, settings: assign(title, text) })) };
}

export function parseFixed(given: string): Settings {
  const { title, value } = splitSetting(given, 'a setting and its value, such as mode=leaderless');
  return assign(title, value);
}

function splitSetting(given: string, expected: string): { readonly title: string; readonly value: string } {
  const [, title, value] = /^(?:--)?([^=]+)=(.+)$/s.exec(given) ?? [];
  if (title === undefined || value === undefined) throw new UsageError(expected);
  return { title, value };
}

/** `r+w` and `2` give both the value 2. `r+w` and `1+3` give each its own. */
function assign(title: string, value: string): Settings {
  const names = title.split('+');
  const values = names.length === 1 ? [value] : value.split('+');
  if (values.length !== 1 && values.length !== names.length)
    throw new UsageError(`one value for ${title}, or ${names.length} that are joined by +`);
  return Object.fromEntries(names.map((name, i) => [name, values[i] ?? value]));
}

/** Throws `usage` for a name that is no setting, or that is given twice. */
export function checkNames(varied: readonly Varied[], fixed: readonly Settings[]): void {
  const names = [...varied.flatMap(({ title }) => title.split('+')), ...fixed.flatMap(Object.keys)];
  for (const [i, name] of names.entries()) {
    if (notSettings.has(name)) throw usageError('compare', `\`compare\` cannot set --${name}.`);
    if (!settingOptions.has(name)) {
      const known = [...settingOptions.keys()];
      const meant =
        known.filter((other) => other.endsWith(`-${name}`)).join(', ') || closestWord(name, known);
      const guess = didYouMean(meant) || ' `replab help up` and `replab help load` list the options.';
      throw usageError(
        'compare',
        `Neither \`up\` nor \`load\` has the option ${JSON.stringify(name)}.${guess}`,
      );
    }
    if (names.indexOf(name) < i)
      throw usageError('compare', `The setting ${name} is given twice. Name it in one --vary or one --set.`);
  }
}

/** Each row has one choice of each `--vary`. The last `--vary` changes fastest. */
export function multiply(varied: readonly Varied[]): readonly (readonly Choice[])[] {
  let rows: readonly (readonly Choice[])[] = [[]];
  for (const { choices } of varied) rows = rows.flatMap((row) => choices.map((choice) => [...row, choice]));
  return rows;
}

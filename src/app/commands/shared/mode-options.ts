import { resolve } from 'node:path';
import { assert } from '../../../lib/assert.ts';
import { replicationModes, type ModeName } from '../../../replication/modes.ts';
import type { ModeDescriptor, OptionSpec } from '../../../replication/mode.ts';
import { checkOptions, defaultOf } from '../../../replication/options/check-options.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import type { Option } from '../../cli/command.ts';
import { ofPlaceholder, wordsOfPlaceholder, type Candidate, type Completes } from '../../cli/completes.ts';
import { engines, findKind } from '../../../engines/engines.ts';
import { defaultEngine } from '../../../model/spec.ts';
import { addressSettings } from '../../../model/address.ts';

/** The options of all modes, each name once. `up` has them as flags, and `set` accepts the live ones. */
const builtInOptions: readonly OptionSpec[] = [
  ...Map.groupBy(
    replicationModes.flatMap((mode) => mode.options.map((option) => ({ mode: mode.name, option }))),
    ({ option }) => option.name,
  ).values(),
].map(togetherAs);

/** The options that only real engines have. The others keep the description of the built-in nodes. */
const engineOptions: readonly OptionSpec[] = engines.flatMap(({ name: engine, modes }) =>
  Object.values(modes)
    .flatMap(({ descriptor }) => descriptor.options)
    .filter(({ name }) => !builtInOptions.some((one) => one.name === name))
    .map((option) => ({ ...option, summary: `${option.summary} (--engine ${engine})` })),
);

const modeOptions = [
  ...new Map([...builtInOptions, ...engineOptions].map((one) => [one.name, one])).values(),
];

/**
 * Merges the options with the same name. If only some modes have the option, its summary names them. If its meaning
 * differs between modes, the summary has the meaning for each.
 */
function togetherAs(same: readonly { readonly mode: string; readonly option: OptionSpec }[]): OptionSpec {
  const { option } = same[0]!;
  const forms = new Set(same.map(({ option: one }) => `${one.placeholder} ${one.fallback}`));
  assert(forms.size === 1, 'options with one name have the same values and default', { name: option.name });
  const summaries = new Set(same.map((one) => one.option.summary));
  if (same.length === replicationModes.length && summaries.size === 1) return option;
  const texts =
    summaries.size === 1
      ? [`${option.summary} (${same.map(({ mode }) => mode).join(', ')})`]
      : same.map((one) => `${one.mode}: ${one.option.summary}`);
  return { ...option, summary: texts.join('; ') };
}

/** Adds the options as flags, or only those of one mode. Their values are checked later, because they depend on the mode and the nodes. */
export function withModeFlags<T extends object>(common: T, only?: ModeName): T {
  const own =
    only && engines.flatMap(({ modes }) => modes[only]?.descriptor.options ?? []).map(({ name }) => name);
  const flags = modeOptions
    .filter(({ name }) => own?.includes(name) ?? true)
    .map(({ name, placeholder, summary, fallback }) => {
      assert(!Object.hasOwn(common, name), 'no option of a mode has the name of a common one', { name });
      const parse = (given: string | undefined): string | null => given ?? null;
      return [name, withPlaceholderCompletion({ placeholder, summary, fallback, parse })] as const;
    });
  return { ...common, ...Object.fromEntries(flags) };
}

/** The options of a command line that belong to a mode. */
export function pickModeOptions(options: Readonly<Record<string, unknown>>): ModeOptions {
  const given = modeOptions.flatMap(({ name }) =>
    typeof options[name] === 'string' ? [[name, resolveOptionPath(options[name])] as const] : [],
  );
  return Object.fromEntries(given);
}

/** If a word is the value of an option that names a file, makes its path absolute. Nodes run in another folder. */
export function resolveOptionPath(word: string, folder = '.'): string {
  const prefix = modeOptions
    .flatMap(({ pathAfter }) => pathAfter ?? [])
    .find((one) => word.toLowerCase().startsWith(one) && word.length > one.length);
  return prefix === undefined ? word : prefix + resolve(folder, word.slice(prefix.length));
}

function withPlaceholderCompletion<T>(option: Option<T>): Option<T> {
  const completes = ofPlaceholder(option.placeholder);
  return completes === undefined ? option : { ...option, completes };
}

/** Offers `sync=`, and also `sync=all` and so on for the values that are words. A known cluster narrows the list. */
export const settingWords: Completes = {
  kind: 'words',
  separators: '',
  settings: modeOptions,
  words(known) {
    const spec = known.cluster()?.spec;
    const options = (spec && findKind(spec)?.descriptor.options) ?? modeOptions;
    return [
      ...options.filter(({ live }) => live).flatMap(wordsOfSetting),
      ...Object.entries(addressSettings).flatMap(([name, { words }]) =>
        words.map((word) => ({ word: `${name}=${word}` })),
      ),
    ];
  },
};

function wordsOfSetting({ name, placeholder, summary }: OptionSpec): readonly Candidate[] {
  const values = wordsOfPlaceholder(placeholder).map((word) => ({ word: `${name}=${word}` }));
  return [{ word: `${name}=`, means: summary }, ...values];
}

/** A paragraph that lists settings, for help. */
export function settingsNote(of: (option: OptionSpec) => boolean): readonly string[] {
  const lines = modeOptions
    .filter(of)
    .map(({ name, placeholder, summary }) => `  ${name}=${placeholder}\n      ${summary}`);
  return [`Settings:\n${lines.join('\n')}`];
}

export interface OptionsFor {
  readonly cluster: string;
  readonly engine: string;
  readonly mode: ModeDescriptor;
  readonly nodes: readonly NodeId[];
  /** The options of the kept data. Only live ones can change. */
  readonly kept: ModeOptions | null;
}

/** Checks the options of `up`. The errors name the flag. */
export function checkGivenOptions(
  { cluster, engine, mode, nodes, kept }: OptionsFor,
  given: ModeOptions,
): void {
  const usage = (message: string): ReplabError => usageError('up', message);
  const mistake = checkOptions(mode, given, nodes, kept);
  switch (mistake?.kind) {
    case undefined:
      return;
    case 'unknown': {
      const other = replicationModes.find(({ options }) => options.some(({ name }) => name === mistake.name));
      if (!replicationModes.some((listed) => listed === mode) || other === undefined)
        throw usage(
          `The engine ${engine} has no option --${mistake.name} in the mode ${mode.name}. It has ${mode.options.map(({ name }) => `--${name}`).join(', ') || 'none'}.`,
        );
      throw usage(
        `The mode ${mode.name} has no option --${mistake.name}. It belongs to --mode ${other.name}.`,
      );
    }
    case 'value': {
      const where = engine === defaultEngine ? '' : ` with the engine ${engine}`;
      throw usage(
        `--${mistake.name} is ${JSON.stringify(mistake.value)}; expected ${mistake.expected}${where}.`,
      );
    }
    case 'together':
      throw usage(mistake.detail);
    case 'fixed': {
      const { name: field } = mistake;
      const option = mode.options.find(({ name }) => name === field)!;
      const before = kept?.[field] ?? defaultOf(option, nodes);
      throw new ReplabError('kept-differs', { cluster, field, kept: before, asked: given[field]! });
    }
  }
}

import type { ModeDescriptor, OptionSpec } from '../mode.ts';
import type { NodeId } from '../node-id.ts';
import type { ModeOptions } from '../protocol.ts';

/** Why options are not valid for a mode. */
export type OptionsMistake =
  | { readonly kind: 'unknown' | 'fixed'; readonly name: string }
  | { readonly kind: 'value'; readonly name: string; readonly value: string; readonly expected: string }
  /** Each option is valid, but they are not valid together. `detail` says why, in a sentence. */
  | { readonly kind: 'together'; readonly detail: string };

/**
 * Checks options one by one, and then all together. `inForce`: the options of a running cluster, where only live
 * options can change.
 */
export function checkOptions(
  mode: ModeDescriptor,
  given: ModeOptions,
  members: readonly NodeId[],
  inForce: Readonly<Record<string, string | null>> | null = null,
): OptionsMistake | null {
  for (const [name, value] of Object.entries(given)) {
    const option = mode.options.find((spec) => spec.name === name);
    if (option === undefined) return { kind: 'unknown', name };
    const expected = option.check(value, members);
    if (expected !== null) return { kind: 'value', name, value, expected };

    // On a running cluster, some options cannot change at all, and others not from or to certain values.
    const current = inForce === null ? value : (inForce[name] ?? defaultOf(option, members));
    const { live, fixedValues = [] } = option;
    const isFixed = !live || fixedValues.includes(current) || fixedValues.includes(value);
    if (isFixed && current !== value) return { kind: 'fixed', name };
  }

  const known = Object.entries(inForce ?? {}).filter((pair): pair is [string, string] => pair[1] !== null);
  const detail = mode.findOptionsMistake({ ...Object.fromEntries(known), ...given }, members);
  return detail === null ? null : { kind: 'together', detail };
}

/** The value of an option that was not given. */
export function defaultOf({ fallback, fallbackFor }: OptionSpec, members: readonly NodeId[]): string {
  return fallbackFor?.(members) ?? fallback;
}

/**
 * Finds one or two further changes with which `given` fits the options in force, as advice for the user. For example,
 * `catch=older` needs `fencing=off`. It tries the default and the listed words of each live option. Null: none helps.
 */
export function completeOptions(
  mode: ModeDescriptor,
  given: ModeOptions,
  members: readonly NodeId[],
  inForce: ModeOptions,
): ModeOptions | null {
  const singles: ModeOptions[] = [];
  for (const { name, live, fallback, placeholder, check } of mode.options) {
    if (!live || Object.hasOwn(given, name)) continue;
    // Of the values that name a node, only the last member is tried.
    for (const value of [fallback, ...placeholder.split('|'), members.at(-1)!])
      if (check(value, members) === null) singles.push({ ...given, [name]: value });
  }
  const pairs = singles.flatMap((first) => singles.map((second) => ({ ...first, ...second })));
  return (
    [...singles, ...pairs].find((options) => checkOptions(mode, options, members, inForce) === null) ?? null
  );
}

/**
 * The options for restarting a cluster that `down --keep` has left: its old ones (`kept`), except where `given` has a new
 * value for an option with the flag `mark`.
 */
export function renewKeptOptions(
  mode: ModeDescriptor,
  kept: ModeOptions,
  given: ModeOptions,
  mark: 'changesAtStart' | 'actsWithoutRequest' = 'changesAtStart',
): ModeOptions {
  const changed = mode.options.filter((option) => option[mark] && Object.hasOwn(given, option.name));
  if (changed.length === 0) return kept;
  return { ...kept, ...Object.fromEntries(changed.map(({ name }) => [name, given[name]!])) };
}

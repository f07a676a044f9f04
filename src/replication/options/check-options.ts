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
    const option = mode.options.find((one) => one.name === name);
    if (option === undefined) return { kind: 'unknown', name };
    const expected = option.check(value, members);
    if (expected !== null) return { kind: 'value', name, value, expected };
    const now = inForce === null ? value : (inForce[name] ?? defaultOf(option, members));
    const isFixed = !option.live || option.fixedValues?.some((one) => one === now || one === value) === true;
    if (isFixed && now !== value) return { kind: 'fixed', name };
  }
  const known = Object.entries(inForce ?? {}).filter((one): one is [string, string] => one[1] !== null);
  const detail = mode.findOptionsMistake({ ...Object.fromEntries(known), ...given }, members);
  return detail === null ? null : { kind: 'together', detail };
}

/** The value of an option that was not given. */
export function defaultOf({ fallback, fallbackFor }: OptionSpec, members: readonly NodeId[]): string {
  return fallbackFor?.(members) ?? fallback;
}

/** Adds one or two changes to `given`, so that it fits the options in force. Null: no such changes help. */
export function completeOptions(
  mode: ModeDescriptor,
  given: ModeOptions,
  members: readonly NodeId[],
  inForce: ModeOptions,
): ModeOptions | null {
  const singles = mode.options
    .filter(({ name, live }) => live && !Object.hasOwn(given, name))
    .flatMap(({ name, fallback, placeholder, check }) =>
      [fallback, ...placeholder.split('|'), members.at(-1)!]
        .filter((value) => check(value, members) === null)
        .map((value) => ({ ...given, [name]: value })),
    );
  const pairs = singles.flatMap((first) => singles.map((second) => ({ ...first, ...second })));
  return [...singles, ...pairs].find((one) => checkOptions(mode, one, members, inForce) === null) ?? null;
}

/** The options of kept data, with those of `given` that have this mark. */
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

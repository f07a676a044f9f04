/**
 * Conflict avoidance (`avoid=home`): each key has a *home region*, the only one that takes its writes. With the setting
 * `homes=alice:eu`, the home region of "alice/cart" is eu. A key that no prefix matches goes by the hash of its user, the
 * part before the first slash, so "bob/cart" and "bob/name" have the same home region.
 */
import { hash48 } from '../../lib/hash.ts';
import { splitList } from './list-setting.ts';
import type { MultiLeaderSettings } from './settings.ts';

/**
 * The home of a prefix while `replab home` moves it to another region. No region takes its writes then. In the setting
 * `homes`, this mark is followed by the id of the move.
 */
export const movingHome = '-';

/** The home region of each key prefix. */
export type HomeTable = ReadonlyMap<string, string>;

/** Parses `alice:eu,bob:us`, or `none`. Null: the text has another form. */
export function parseHomes(text: string): HomeTable | null {
  const homes = new Map<string, string>();
  for (const item of splitList(text)) {
    const [, prefix, region] = /^(.+):([\w-]+)$/.exec(item) ?? [];
    if (prefix === undefined || region === undefined) return null;
    homes.set(prefix, region.startsWith(movingHome) ? movingHome : region);
  }
  return homes;
}

/** The home region of a key. The longest matching prefix decides. */
export function findHome(
  { homes, regions }: Pick<MultiLeaderSettings, 'homes' | 'regions'>,
  key: string,
): string {
  const [prefix] = [...homes.keys()]
    .filter((listed) => key.startsWith(listed))
    .toSorted((a, b) => b.length - a.length);
  if (prefix !== undefined) return regions.find(homes.get(prefix)!) ?? movingHome;
  return regions.names[hash48(key.split('/')[0]!) % regions.names.length]!;
}

/**
 * The regions that may have taken writes of keys with this prefix. A prefix without a slash, such as "bo", can begin the
 * names of many users, so it may span all regions.
 */
export function listHomesUnder(
  settings: Pick<MultiLeaderSettings, 'homes' | 'regions'>,
  prefix: string,
): readonly string[] {
  const home = findHome(settings, prefix);
  const hasOneHome =
    prefix.includes('/') || [...settings.homes.keys()].some((listed) => prefix.startsWith(listed));
  return hasOneHome ? [home] : settings.regions.names;
}

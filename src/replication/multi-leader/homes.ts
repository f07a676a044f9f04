import { hash48 } from '../../lib/hash.ts';
import { splitList } from './list-setting.ts';
import type { MultiLeaderSettings } from './settings.ts';

/** Stands in place of a region while a home moves. No region takes the writes then. In the setting, the id of
 * the drain follows it. */
export const movingHome = '-';

/** Regions by the prefix of keys. */
export type HomeTable = ReadonlyMap<string, string>;

/** Parses `alice:eu,bob:us`, or `none`. Null: the text has another form. */
export function parseHomes(text: string): HomeTable | null {
  const items = splitList(text).map((item) => /^(.+):([\w-]+)$/.exec(item));
  return items.includes(null)
    ? null
    : new Map(items.map((item) => [item![1]!, item![2]!.startsWith(movingHome) ? movingHome : item![2]!]));
}

/** M10. The longest prefix decides. Other keys are spread by their user, which is the part before the first slash. */
export function findHome(
  { homes, regions }: Pick<MultiLeaderSettings, 'homes' | 'regions'>,
  key: string,
): string {
  const [prefix] = [...homes.keys()]
    .filter((one) => key.startsWith(one))
    .toSorted((a, b) => b.length - a.length);
  if (prefix !== undefined) return regions.find(homes.get(prefix)!) ?? movingHome;
  return regions.names[hash48(key.split('/')[0]!) % regions.names.length]!;
}

/** The regions that may have taken writes of keys with this prefix. Without a slash, it can begin the names of many users. */
export function listHomesUnder(
  settings: Pick<MultiLeaderSettings, 'homes' | 'regions'>,
  prefix: string,
): readonly string[] {
  const home = findHome(settings, prefix);
  const isOne = prefix.includes('/') || [...settings.homes.keys()].some((one) => prefix.startsWith(one));
  return isOne ? [home] : settings.regions.names;
}

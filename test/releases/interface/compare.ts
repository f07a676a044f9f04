/** Finds the differences between two records that could break a program. */
import type { InterfaceRecord } from './record.ts';

/** The types of these counts allow any name, because each mode has its own. */
const counters = /^\.(faults|marks|readsAt)\.[\w-]+$/;

/** Lists each section, path, type and value of a release that today's build lacks. */
export function findGone(released: InterfaceRecord, today: InterfaceRecord): string[] {
  return [...released.sections].flatMap(([section, paths]) => {
    const now = today.sections.get(section);
    if (now === undefined) return [`${section}: gone`];
    return [...paths].flatMap(([path, kinds]) => {
      const kindsNow = now.get(path) ?? (counters.test(path) ? now.get(`${parentOf(path)}.*`) : undefined);
      if (kindsNow === undefined) {
        const parent = parentOf(path);
        return paths.has(parent) && !now.has(parent) ? [] : [`${section} ${path}: gone`];
      }
      // A field that now always has a value breaks no reader.
      const lost = [...kinds].filter(
        (kind) => !isEmpty(kind) && !allows(kindsNow, kind) && !narrows(kindsNow, kind),
      );
      return lost.length === 0 ? [] : [`${section} ${path}: no longer ${lost.join('|')}`];
    });
  });
}

/** Lists the changes that only a compiler minds: a result has more types, or an argument needs more. */
export function findTypeChanges(released: InterfaceRecord, today: InterfaceRecord): string[] {
  return [...released.sections].flatMap(([section, paths]) =>
    [...(today.sections.get(section) ?? [])].flatMap(([path, kindsNow]) => {
      const kinds = paths.get(path);
      const isArgument = /(Options|Settings)$/.test(section) || /\(\d\)/.test(path);
      if (kinds === undefined) {
        const parent = parentOf(path);
        const isNeeded = isArgument && (parent === '' || paths.has(parent)) && !kindsNow.has('undefined');
        return isNeeded ? [`${section} ${path}: now required`] : [];
      }
      const [given, taken] = isArgument ? [kinds, kindsNow] : [kindsNow, kinds];
      const refused = [...given].filter((kind) => !allows(taken, kind)).toSorted();
      const change = isArgument ? 'refuses' : 'can now be';
      return refused.length === 0 ? [] : [`${section} ${path}: ${change} ${refused.join('|')}`];
    }),
  );
}

const parentOf = (path: string): string => path.replace(/(\.[^.[(]*|\[\]|\(\d?\))$/, '');
const isEmpty = (kind: string): boolean => kind === 'null' || kind === 'undefined';
const isWord = (kind: string): boolean => kind.startsWith("'");

function allows(kinds: ReadonlySet<string>, kind: string): boolean {
  return kinds.has(kind) || kinds.has('unknown') || (isWord(kind) && kinds.has('string'));
}

function narrows(kinds: ReadonlySet<string>, kind: string): boolean {
  return kind === 'unknown' || (kind === 'string' && [...kinds].some(isWord));
}

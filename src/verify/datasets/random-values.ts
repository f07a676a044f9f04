/**
 * A mask hides a whole field if one of its values differs between the clean runs. But in a table of names and values, only the
 * salt is random, and the counter beside it is not. So a value still counts if both clean runs have it in the same row.
 * Dice agree in some rows by chance, so it must not look like a random draw.
 */
import type { FieldChange } from './differences.ts';
import { cancelEqual, type TwoSides } from './items.ts';
import type { MaskedItem, MaskedLeaf } from './masks.ts';
import { uuidMark } from './text-mask.ts';

/** A field of a table or key whose value no comparison can predict. */
export interface RandomField {
  readonly owner: string;
  /** Such as `order:*.total`. */
  readonly name: string;
  readonly field: string;
  /** It is a number, or its draws differ only in numbers, as `$1,000.00` does. */
  readonly isNumeric: boolean;
}

interface RowValue {
  readonly row: MaskedItem;
  readonly leaf: MaskedLeaf;
}

export class RandomValues {
  readonly fields: readonly RandomField[];
  /** The values that differ between the clean runs, by the name of their field. */
  readonly #draws: ReadonlyMap<string, readonly string[]>;

  /** Takes the items that differ between the clean runs. */
  constructor(clean: TwoSides<MaskedItem>) {
    const differing = contrastValues(clean).flat();
    const byName = Map.groupBy(differing, ({ leaf }) => leaf.name);
    this.#draws = new Map(Array.from(byName, ([name, all]) => [name, all.map(({ leaf }) => leaf.value)]));
    const uuids = clean[0].flatMap((row) =>
      row.leaves.flatMap((leaf) => (leaf.value === uuidMark ? { row, leaf } : [])),
    );
    const dropDigits = (name: string, value: string): string => name + value.replaceAll(/[-\d.,]+/g, '0');
    const shapes = Map.groupBy(differing, ({ leaf }) => dropDigits(leaf.name, leaf.value));
    this.fields = [...differing, ...uuids].map(({ row, leaf: { name, field, value } }) => ({
      owner: row.item.owner,
      name,
      field,
      isNumeric: isNumber(value) || (/\d/.test(value) && shapes.get(dropDigits(name, value))!.length > 1),
    }));
  }

  /** Takes the items that differ between a run and each clean run. */
  listChanges(first: TwoSides<MaskedItem>, second: TwoSides<MaskedItem>): readonly FieldChange[] {
    const [extra, lacking] = contrastValues(first);
    const alsoLacking = new Set(contrastValues(second)[1].map(identifyValue));
    const replacements = Map.groupBy(extra, identifyField);
    const changes = lacking
      .filter((value) => alsoLacking.has(identifyValue(value)))
      .map((value): FieldChange => {
        const found = replacements.get(identifyField(value)) ?? [];
        const { row, leaf } = value;
        return {
          kind: 'changed',
          one: found[0]?.row ?? row,
          clean: row,
          field: leaf.field,
          found: found.map((other) => other.leaf),
          expected: [leaf],
        };
      });
    return [...Map.groupBy(changes, ({ expected }) => expected[0]!.name)].flatMap(([name, all]) => {
      const mayBeDraw = prepareDrawTest(this.#draws.get(name) ?? []);
      return all.filter(({ found, expected }) => !expected.some(mayBeDraw) && !found.every(mayBeDraw));
    });
  }

  /** The draws of this field are so long that two runs never share one by chance. */
  hasUniqueDraws(name: string): boolean {
    const draws = this.#draws.get(name) ?? [];
    const [sample = ''] = draws;
    let start = 0;
    let end = 0;
    while (start < sample.length && draws.every((draw) => draw[start] === sample[start])) start += 1;
    while (end < sample.length && draws.every((draw) => draw.at(-end - 1) === sample.at(-end - 1))) end += 1;
    const cores = draws.map((draw) => draw.slice(start, draw.length - end));
    return cores.every(({ length }) => length >= 8) && cores.some((core) => /\d/.test(core));
  }
}

function contrastValues(sides: TwoSides<MaskedItem>): TwoSides<RowValue> {
  const list = (rows: readonly MaskedItem[]): readonly RowValue[] =>
    rows.flatMap((row) => row.randomLeaves.map((leaf) => ({ row, leaf })));
  return cancelEqual([list(sides[0]), list(sides[1])], identifyValue);
}

/** All values that the masks leave identify a row, because its key may be new or random. */
function identifyField({ row, leaf }: RowValue): string {
  return `${row.text}\n${leaf.field}`;
}

function identifyValue(value: RowValue): string {
  return `${identifyField(value)}\n${value.leaf.value}`;
}

/** A number may be a draw from half the lowest one to twice the highest, with a margin for small numbers. */
function prepareDrawTest(draws: readonly string[]): (leaf: MaskedLeaf) => boolean {
  const known = new Set(draws);
  const bounds = draws
    .filter(isNumber)
    .flatMap((draw) => [Number(draw) / 2, Number(draw) * 2])
    .toSorted((a, b) => a - b);
  const [min = NaN, max = NaN] = [bounds[0], bounds.at(-1)];
  return ({ value }) =>
    known.has(value) || (isNumber(value) && Number(value) >= min - 5 && Number(value) <= max + 5);
}

function isNumber(text: string): boolean {
  return /^-?\d+(?:\.\d+)?$/.test(text);
}

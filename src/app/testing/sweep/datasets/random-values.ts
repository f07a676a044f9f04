/**
 * Finds wrong values in a field that is random in some rows only. A sweep runs a program twice without a fault (the
 * clean runs), then with one (the trapped run), and compares the data. If a field differs between the clean runs,
 * `masks.ts` hides it in all rows. That hides too much in this column of values:
 *
 *     name     clean run 1   clean run 2   trapped run
 *     salt     'x7Kq29fA'    'p0Lm44zB'    'c3Rt81uW'     random: ignore it
 *     visits   1             1             2              the clean runs agree, so 2 is suspect
 */
import type { FieldChange } from './differences.ts';
import { cancelEqual, type TwoSides } from './items.ts';
import type { MaskedItem, MaskedLeaf } from './masks.ts';
import { uuidMark } from './text-mask.ts';

/**
 * The *draws* of a field are its values on which the clean runs disagree. Two draws do not agree by luck if their
 * random part has this many characters.
 */
const minUniqueLength = 8;
/** Widens the range of plausible draws, because half and twice of a small number are close together. */
const drawMargin = 5;

/** A field of a table or key whose value no comparison can predict. */
export interface RandomField {
  readonly owner: string;
  /** Such as `order:*.total`. */
  readonly name: string;
  readonly field: string;
  /** It is a number, or its draws differ only in numbers, as `$1,000.00` does. */
  readonly isNumeric: boolean;
}

/** One value (`leaf`), with the row or key that holds it. `leaf.name` names its field, such as `settings.value`. */
interface Cell {
  readonly row: MaskedItem;
  readonly leaf: MaskedLeaf;
}

/**
 * Compares a hidden value after all, if both clean runs have it in the same row. Two rolls of a die can agree by luck,
 * so it skips a value that resembles the draws of its field.
 */
export class RandomValues {
  /** The random fields, for rules that ask whether a write touched one. A field occurs once for each draw or UUID. */
  readonly fields: readonly RandomField[];
  readonly #drawsByField: ReadonlyMap<string, readonly Cell[]>;

  /** Takes the items that differ between the two clean runs. */
  constructor(clean: TwoSides<MaskedItem>) {
    const draws = dropEqualCells(clean).flat();
    this.#drawsByField = Map.groupBy(draws, ({ leaf }) => leaf.name);

    // Masking has made all new UUIDs equal, so the draws lack them.
    const uuids = clean[0]
      .flatMap((row) => row.leaves.map((leaf) => ({ row, leaf })))
      .filter(({ leaf }) => leaf.value === uuidMark);

    // Draws that differ only in their digits, such as `$7.50` and `$12.00`, are formatted numbers.
    const drawsByShape = Map.groupBy(draws, ({ leaf }) => shapeOf(leaf));
    const isFormattedNumber = (leaf: MaskedLeaf): boolean =>
      /\d/.test(leaf.value) && drawsByShape.get(shapeOf(leaf))!.length > 1;
    this.fields = [...draws, ...uuids].map(({ row, leaf }) => ({
      owner: row.item.owner,
      name: leaf.name,
      field: leaf.field,
      isNumeric: isNumber(leaf.value) || isFormattedNumber(leaf),
    }));
  }

  /**
   * The hidden values on which the clean runs agree, and which the trapped run has replaced.
   * Each argument is `[items of the trapped run, items of one clean run]`.
   */
  listChanges(
    againstFirst: TwoSides<MaskedItem>,
    againstSecond: TwoSides<MaskedItem>,
  ): readonly FieldChange[] {
    const [onlyInTrapped, onlyInFirst] = dropEqualCells(againstFirst);
    const [, onlyInSecond] = dropEqualCells(againstSecond);

    const inSecond = new Set(onlyInSecond.map(identifyValue));
    const agreed = onlyInFirst.filter((cell) => inSecond.has(identifyValue(cell)));
    const replacements = Map.groupBy(onlyInTrapped, identifyLocation);

    const changes: FieldChange[] = [];
    for (const [name, cells] of Map.groupBy(agreed, ({ leaf }) => leaf.name)) {
      const mayBeDraw = createDrawTest(this.#listDraws(name));
      for (const expected of cells) {
        const found = replacements.get(identifyLocation(expected));
        // The trapped run has no other value in this row and field, so there is nothing to compare.
        if (found === undefined) continue;
        if (mayBeDraw(expected) || found.every(mayBeDraw)) continue;
        changes.push({
          kind: 'changed',
          one: found[0]!.row,
          clean: expected.row,
          field: expected.leaf.field,
          found: found.map(({ leaf }) => leaf),
          expected: [expected.leaf],
        });
      }
    }
    return changes;
  }

  /** Whether two runs never share a draw of this field by luck: the parts that vary are long, and some have a digit. */
  hasUniqueDraws(name: string): boolean {
    const randomParts = dropCommonEnds(this.#listDraws(name));
    const hasDigit = randomParts.some((part) => /\d/.test(part));
    return hasDigit && randomParts.every(({ length }) => length >= minUniqueLength);
  }

  #listDraws(name: string): readonly string[] {
    return (this.#drawsByField.get(name) ?? []).map(({ leaf }) => leaf.value);
  }
}

/** Lists the hidden values of each side, without those that the other side has in the same row. */
function dropEqualCells([left, right]: TwoSides<MaskedItem>): TwoSides<Cell> {
  const listCells = (rows: readonly MaskedItem[]): readonly Cell[] =>
    rows.flatMap((row) => row.randomLeaves.map((leaf) => ({ row, leaf })));
  return cancelEqual([listCells(left), listCells(right)], identifyValue);
}

/** The row and the field. A primary key may be random too, so the values that are not hidden identify the row. */
function identifyLocation({ row, leaf }: Cell): string {
  return `${row.text}\n${leaf.field}`;
}

function identifyValue(cell: Cell): string {
  return `${identifyLocation(cell)}\n${cell.leaf.value}`;
}

/** The field's name and the value without its numbers: `$1,000.00` and `$7.50` have the same shape. */
function shapeOf({ name, value }: MaskedLeaf): string {
  return name + value.replaceAll(/[-\d.,]+/g, '0');
}

/** A value may be a draw if it is one, or if it is a number near them. The draws 40 and 60 admit 15 to 125. */
function createDrawTest(draws: readonly string[]): (cell: Cell) => boolean {
  const known = new Set(draws);
  // Half of a negative draw is its upper bound. Without a numeric draw, the range stays empty.
  const bounds = draws.filter(isNumber).flatMap((draw) => [Number(draw) / 2, Number(draw) * 2]);
  const min = bounds.reduce((a, b) => Math.min(a, b), Infinity) - drawMargin;
  const max = bounds.reduce((a, b) => Math.max(a, b), -Infinity) + drawMargin;
  return ({ leaf: { value } }) =>
    known.has(value) || (isNumber(value) && min <= Number(value) && Number(value) <= max);
}

/** `['id-12.png', 'id-97.png']` becomes `['12', '97']`. */
function dropCommonEnds(texts: readonly string[]): readonly string[] {
  const [sample = ''] = texts;
  const agreeAt = (index: number): boolean => texts.every((text) => text.at(index) === sample.at(index));
  let prefix = 0;
  while (prefix < sample.length && agreeAt(prefix)) prefix += 1;
  let suffix = 0;
  while (suffix < sample.length && agreeAt(-1 - suffix)) suffix += 1;
  return texts.map((text) => text.slice(prefix, text.length - suffix));
}

function isNumber(text: string): boolean {
  return /^-?\d+(?:\.\d+)?$/.test(text);
}

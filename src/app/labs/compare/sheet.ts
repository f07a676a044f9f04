/**
 * A comparison as it is shown: the table and the sentences around it, already in words. The text for a terminal, Markdown
 * and the plot are all made from this, so that they cannot disagree.
 */
export interface Sheet {
  /** The story in one sentence. */
  readonly story: string;
  /** The names that vary, such as `sync`. Each is a column on the left. */
  readonly varied: readonly string[];
  /** For each row, its value of each of these names. */
  readonly settings: readonly (readonly string[])[];
  readonly columns: readonly SheetColumn[];
  /** Sentences below the table, such as the reason for an `n/a`. They may have code in backquotes. */
  readonly notes: readonly string[];
}

export interface SheetColumn {
  /** Such as `lost writes`. */
  readonly title: string;
  /** What the figure is, as a clause. */
  readonly meaning: string;
  /** One for each row. */
  readonly cells: readonly SheetCell[];
}

export interface SheetCell {
  /** Such as `16 (15–17)`, `2.0 s`, `never recovered`, `n/a` or `not known`. */
  readonly text: string;
  /** The figure over all runs; null if there is no number to draw. `Infinity` stands for "never recovered". */
  readonly spread: Spread | null;
}

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/** Lines of one kind that a reader leaves out, whole or in part. `line`: the first of them. */
export interface SkippedLines {
  /** `fault`: of a nemesis. `text`: other messages in a log. `repeat`: a field is there twice, and its last value counts. */
  readonly kind: 'fault' | 'comment' | 'text' | 'repeat';
  readonly count: number;
  readonly line: number;
}

/** Counts what a reader leaves out, so that reports can say so. */
export class SkipCounter {
  readonly #byKind = new Map<SkippedLines['kind'], SkippedLines>();

  add(kind: SkippedLines['kind'], line: number): void {
    const known = this.#byKind.get(kind) ?? { kind, count: 0, line };
    this.#byKind.set(kind, { ...known, count: known.count + 1 });
  }

  get all(): readonly SkippedLines[] {
    return [...this.#byKind.values()];
  }
}

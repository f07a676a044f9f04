/** A broken invariant: a bug in replab itself, never an operator's mistake. */
export class InvariantError extends Error {
  override name = 'InvariantError';
  readonly invariant: string;
  readonly facts: Readonly<Record<string, unknown>>;

  constructor(invariant: string, facts: Readonly<Record<string, unknown>> = {}) {
    super(Object.keys(facts).length === 0 ? invariant : `${invariant} ${JSON.stringify(facts)}`);
    this.invariant = invariant;
    this.facts = facts;
  }
}

/** Throws `InvariantError` unless `holds`, in production too. `invariant` is a sentence that says what must hold. */
export function assert(
  holds: boolean,
  invariant: string,
  facts?: Readonly<Record<string, unknown>>,
): asserts holds {
  if (!holds) throw new InvariantError(invariant, facts);
}

/** The last line of every switch over a union: if a member of the union is missing, the code does not compile. */
export function unreachable(value: never): never {
  throw new InvariantError('a value outside its type', { value });
}

import type { Commit, TracedStatement } from '../model/commit.ts';

/** The tables or keys to which some commits have written. */
export class WrittenTables {
  /** By database. */
  readonly #names = new Map<string, Set<string>>();
  /** The same, in each form that a dataset may have. */
  readonly #owners = new Set<string>();
  #isUnknown = false;
  #isOpaque = false;

  constructor(commits: Iterable<Commit> = []) {
    for (const commit of commits) this.add(commit);
  }

  add(commit: Commit): void {
    const { database = '0', isOpaque = false } = commit;
    const names = listTablesOrKeys(commit);
    this.#isUnknown ||= names === undefined;
    this.#isOpaque ||= isOpaque;
    if (!this.#names.has(database)) this.#names.set(database, new Set());
    for (const name of names ?? []) {
      this.#names.get(database)!.add(name);
      this.#owners.add(name).add(`${database}.${name}`).add(`(db ${database}) ${name}`);
    }
  }

  /** Takes a name from a dataset. A script may write to keys that it does not declare. */
  mayHave(owner: string): boolean {
    return this.#isOpaque || this.has(owner);
  }

  /** Like `mayHave`, but trusts the keys that a script declares. */
  has(owner: string): boolean {
    return this.#isUnknown || this.#owners.has(owner);
  }

  /** `names`: a part of the commit's tables or keys. */
  overlaps(commit: Commit, names: readonly string[] | undefined = listTablesOrKeys(commit)): boolean {
    const own = this.#names.get(commit.database ?? '0');
    return this.#isUnknown || (names?.some((name) => own?.has(name)) ?? true);
  }

  isNamedIn({ tables, sources, keys, isCut }: TracedStatement): boolean {
    if (this.#isUnknown || isCut) return true;
    if (keys !== undefined) return keys.some((key) => this.#owners.has(key));
    const named = new Set([...tables, ...sources]);
    return [...this.#owners].some((name) => named.has(name.split('.').at(-1)!.toLowerCase()));
  }

  /** The server names no table for a DROP, so the statement has to tell. */
  isDroppedBy(drop: TracedStatement): boolean {
    const [, what] = drop.verbs;
    if (what === 'table' || what === 'tables' || this.#isUnknown) return this.isNamedIn(drop);
    const parents = [...this.#names].flatMap(([database, names]) =>
      what === 'database' ? [database] : Array.from(names, (name) => name.split('.').at(-2) ?? 'public'),
    );
    return what === 'owned' || parents.some((name) => drop.tables.includes(name.toLowerCase()));
  }
}

/** A commit for each table or key, with the writes that name it. If none does, as with a trigger, any may have written there. */
export function splitByTable(commit: Commit): readonly Commit[] {
  const { tables, writes = [] } = commit;
  const names = listTablesOrKeys(commit);
  if (names === undefined) return [commit];
  return Array.from(new Set(names), (name) => {
    if (tables.length === 0)
      return {
        ...commit,
        writes: writes.flatMap((one) => (one.keys!.includes(name) ? { ...one, keys: [name] } : [])),
      };
    const part = { ...commit, tables: [name] };
    const table = new WrittenTables([part]);
    const named = writes.filter((one) => one.kind === 'call' || table.isNamedIn(one));
    return named.length === 0 ? part : { ...part, writes: named };
  });
}

/** The descriptions of its statements do not show all that it does: it runs a function, a script or a trigger. */
export function hasOpaqueWrite({ tables, writes = [] }: Commit): boolean {
  const named = new Set(writes.flatMap((write) => write.tables));
  return (
    writes.some(({ kind, isCut }) => kind === 'call' || isCut) ||
    tables.some((table) => !named.has(table.split('.').at(-1)!.toLowerCase()))
  );
}

function listTablesOrKeys({ tables, writes = [] }: Commit): readonly string[] | undefined {
  if (tables.length > 0) return tables;
  return writes.length > 0 && writes.every(({ keys }) => keys)
    ? writes.flatMap(({ keys }) => keys!)
    : undefined;
}

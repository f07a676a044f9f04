/**
 * Recognizes the changes of the system catalog, in the WAL of an old leader, that belong to temporary tables. Those end with
 * their session anyway, so a failover loses nothing with them. `CREATE TEMP TABLE t (a int)` inserts a row into pg_class
 * whose schema is `pg_temp_3`, which marks the oid of `t`. The row of `a` in pg_attribute is then recognized by that oid.
 * A change to a temporary table from before the failover's fork is not recognized, and counts as a change of the schema.
 */
import type { HeapChange } from './heap-changes.ts';
import { printPgName } from './tuple-values.ts';

const temporarySchema = /^pg_(?:toast_)?temp_\d+$/;

/**
 * By catalog: the byte offset at which a row has the oid of the schema or object that it belongs to. Except in
 * `pg_depend`, a row also begins with the oid of the object that it describes.
 */
const ownerOffsets: Readonly<Record<string, number>> = {
  pg_class: 68,
  pg_type: 68,
  pg_constraint: 68,
  pg_rewrite: 68,
  pg_attrdef: 4,
  pg_depend: 4,
  pg_attribute: 0,
  pg_index: 0,
  pg_sequence: 0,
};

export class TemporaryObjects {
  /** The temporary schemas, and the objects that belong to them. */
  readonly #oids: Set<number>;
  /** The catalog and `ctid` of each of their rows since the fork. A delete tells no more than that. */
  readonly #rows = new Set<string>();

  constructor(schemas: Readonly<Record<number, string>>) {
    this.#oids = new Set();
    for (const [oid, name] of Object.entries(schemas))
      if (temporarySchema.test(name)) this.#oids.add(Number(oid));
  }

  /** Takes a change of a catalog, and returns true only if it surely concerns a temporary object. */
  take(catalog: string, { action, tuple, ctid, formerCtid }: HeapChange): boolean {
    const isTemporary =
      action === 'insert'
        ? tuple !== null && this.#takeInsert(catalog, tuple.data)
        : this.#rows.delete(catalog + formerCtid!);
    if (isTemporary && ctid !== undefined) this.#rows.add(catalog + ctid);
    return isTemporary;
  }

  #takeInsert(catalog: string, data: Buffer): boolean {
    const offset = ownerOffsets[catalog];
    const isTemporary =
      catalog === 'pg_namespace'
        ? temporarySchema.test(printPgName(data.subarray(4)))
        : offset !== undefined && this.#oids.has(data.readUInt32LE(offset));
    if (isTemporary && catalog !== 'pg_depend') this.#oids.add(data.readUInt32LE());
    return isTemporary;
  }
}

import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { PlacedDocument, SinkRule } from './rule.ts';
import { nameOf, ownPrefix, type SinkDocument, type StoreTransaction } from './store-transaction.ts';
import type { DocumentKey } from './store.ts';

/** The effect of one transaction on one document. Null: no row gives this document. */
export interface DocumentChange extends DocumentKey {
  readonly previous: SinkDocument | null;
  readonly incoming: SinkDocument | null;
}

/**
 * The store keeps this for each row that gave a document, because a trigger log names only the key of a row that it
 * deletes. It must not keep the row itself: a rule may leave out data that the store is not allowed to have.
 */
export interface RowNote {
  readonly placed: PlacedDocument;
  /** False: the document is the whole row, so `ALTER TABLE` can convert it. */
  readonly isMapped: boolean;
  /** The rule placed the row under an earlier name of its table, and may leave it out under the present one. */
  readonly isRenamed?: true;
  /** Only for a key whose id is a hash. A snapshot of one shard must not delete the keys of another. */
  readonly shard?: number;
}

export const rowsOf = (table: string): string => `${ownPrefix}rows_${table}`;
/** The store notes the row of a document here, but only if the rule has changed the collection or the id. */
const ownerKey = ({ collection, id }: DocumentKey): DocumentKey => ({
  collection: `${ownPrefix}owners_${collection}`,
  id,
});

/** Records which row gives which document during one transaction. Only at its end must each document have one row. */
export class RowNotes {
  readonly #pending: StoreTransaction;
  readonly #rule: SinkRule;
  readonly #changes = new Map<string, DocumentChange>();
  /** The rows that this transaction has written. They do not own their documents yet. */
  readonly #written = new Map<string, { readonly row: DocumentKey; readonly kept: RowNote }>();

  constructor(pending: StoreTransaction, rule: SinkRule) {
    [this.#pending, this.#rule] = [pending, rule];
  }

  async keep(table: string, id: string, kept: RowNote): Promise<void> {
    const row = { collection: table, id };
    this.#written.set(nameOf(row), { row, kept });
    await this.#pending.set(noteKey(row), kept);
  }

  async remove(table: string, id: string): Promise<RowNote | null> {
    const row = { collection: table, id };
    const kept = await this.#pending.get<RowNote>(noteKey(row));
    if (kept === null) return null;
    await this.#pending.set(noteKey(row), null);
    if (this.#written.delete(nameOf(row))) return kept;
    this.#change(kept.placed, true);
    await this.#pending.set(ownerKey(kept.placed), null);
    return kept;
  }

  async finish(): Promise<readonly DocumentChange[]> {
    // The rows of renamed tables come first, so that the others can take their documents.
    const written = [...this.#written.values()].toSorted(
      (a, b) => Number(!a.kept.isRenamed) - Number(!b.kept.isRenamed),
    );
    this.#written.clear();
    // A note counts as a claim, so each row gets its note back only after its check.
    for (const { row } of written) await this.#pending.set(noteKey(row), null);
    for (const { row, kept } of written) {
      await this.#claim(row, kept);
      await this.#pending.set(noteKey(row), kept);
      this.#change(kept.placed, false);
    }
    return [...this.#changes.values()];
  }

  #change({ document, ...key }: PlacedDocument, isRemoved: boolean): void {
    const { previous } = this.#changes.get(nameOf(key)) ?? { previous: isRemoved ? document : null };
    this.#changes.set(nameOf(key), { ...key, previous, incoming: isRemoved ? null : document });
  }

  /** Two rows must not share a document: deleting one of them would delete the document of the other. */
  async #claim(row: DocumentKey, { placed, isRenamed }: RowNote): Promise<void> {
    const pending = this.#pending;
    const isPlaced = (key?: DocumentKey): boolean =>
      key?.collection === placed.collection && key.id === placed.id;
    const namesake = await pending.get<RowNote>(noteKey(placed));
    const owner = isPlaced(namesake?.placed) ? placed : await pending.get<DocumentKey>(ownerKey(placed));
    if (owner !== null) {
      if (isRenamed || !(await pending.get<RowNote>(noteKey(owner)))?.isRenamed) {
        const [first, second, document] = [owner, row, placed].map(
          ({ collection, id }) => `${collection}/${id}`,
        );
        throw new ReplabError('bad-rule', {
          file: this.#rule.file ?? 'of an earlier run',
          detail: `the rows ${first} and ${second} both give the document ${document}, but each row needs its own id`,
        });
      }
      await this.remove(owner.collection, owner.id);
    }
    if (!isPlaced(row)) await pending.set(ownerKey(placed), row);
  }
}

function noteKey({ collection: table, id }: DocumentKey): DocumentKey {
  return { collection: rowsOf(table), id };
}

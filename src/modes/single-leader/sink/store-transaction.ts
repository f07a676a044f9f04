import { setImmediate as nextTurn } from 'node:timers/promises';
import * as v from 'valibot';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { checkJsonDepth } from '../../../cluster/user-files/read.ts';
import type { DocumentKey, DocumentSwap, SinkStore, StoredText } from './store.ts';
import { jsonObject } from '../../../cluster/control/json-schemas.ts';

export type SinkDocument = Readonly<Record<string, unknown>>;

/** Collections with this prefix belong to the sink. SQL refuses tables with such names. */
export const ownPrefix = 'replab_';

/** A transaction on a store. It collects writes, and commits them only if nothing that it has read has changed. */
export class StoreTransaction {
  readonly #store: SinkStore;
  readonly #signal: AbortSignal | undefined;
  readonly #swaps = new Map<string, DocumentSwap>();

  constructor(store: SinkStore, signal?: AbortSignal) {
    this.#store = store;
    this.#signal = signal;
  }

  async get<T = SinkDocument>(key: DocumentKey): Promise<T | null> {
    const { after } = await this.#load(key);
    return after === null ? null : (parseDocument({ ...key, text: after }) as T);
  }

  /** Null deletes the document. */
  async set(key: DocumentKey, document: object | null): Promise<void> {
    const after = document === null ? null : `${JSON.stringify(document, null, 2)}\n`;
    this.#swaps.set(nameOf(key), { ...(await this.#load(key)), after });
  }

  async ids(collection: string): Promise<readonly string[]> {
    for (const { id, text } of await this.#store.list(collection)) {
      const swap = { collection, id, before: text, after: text };
      this.#swaps.getOrInsert(nameOf(swap), swap);
    }
    const existing = [...this.#swaps.values()].filter(({ after }) => after !== null);
    return existing.filter((swap) => swap.collection === collection).map(({ id }) => id);
  }

  /** False: another program was faster, and nothing was written. */
  commit(): Promise<boolean> {
    return this.#store.swap([...this.#swaps.values()]);
  }

  async #load({ collection, id }: DocumentKey): Promise<DocumentSwap> {
    const name = nameOf({ collection, id });
    if (!this.#swaps.has(name)) {
      // A folder answers without the event loop, so a long transaction would delay `--timeout` and Ctrl-C.
      await nextTurn();
      this.#signal?.throwIfAborted();
      const text = await this.#store.read({ collection, id });
      this.#swaps.set(name, { collection, id, before: text, after: text });
    }
    return this.#swaps.get(name)!;
  }
}

export function nameOf({ collection, id }: DocumentKey): string {
  return JSON.stringify([collection, id]);
}

export function isDocument(value: unknown): value is SinkDocument {
  return v.is(jsonObject, value);
}

export function parseDocument({ collection, id, text }: StoredText): SinkDocument {
  checkJsonDepth(text, `The document ${collection}/${id}`);
  try {
    const value: unknown = JSON.parse(text);
    if (isDocument(value)) return value;
  } catch {
    // The error below names the document.
  }
  throw new ReplabError('sink-misfit', { detail: `the document ${collection}/${id} is not a JSON object` });
}

import { existsSync } from 'node:fs';
import type { Row } from '../../../replication/log/entry.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { computeWithin } from '../../../cluster/os/time-limit.ts';
import { maxComputeMs } from '../../../lib/input-limits.ts';
import { explainUnreadable } from '../../../cluster/user-files/read.ts';
import { importUserModule } from './import-module.ts';
import { isDocument, ownPrefix, type SinkDocument } from './store-transaction.ts';
import type { DocumentKey } from './store.ts';

export interface PlacedDocument extends DocumentKey {
  readonly document: SinkDocument;
}

/** Null stands for a document that does not exist, or is deleted. */
export interface SinkConflict extends DocumentKey {
  readonly stored: SinkDocument | null;
  /** The document that the row gave before this transaction. */
  readonly previous: SinkDocument | null;
  readonly incoming: SinkDocument | null;
}

/** The application's own code. Both functions throw ReplabError `bad-rule`. */
export interface SinkRule {
  readonly file: string | null;
  /** False: each row is its own document. */
  readonly hasMap: boolean;
  /** Null leaves the row out. */
  map(source: {
    readonly table: string;
    readonly id: string;
    readonly row: Row;
  }): Promise<PlacedDocument | null>;
  resolve(conflict: SinkConflict): Promise<SinkDocument | null>;
}

type RuleFunction = 'map' | 'resolve';
type Exported = Partial<Record<RuleFunction, (input: object) => unknown>>;

const tooSlow = (): Error => new Error(`it did not return within ${maxComputeMs / 1000}s`);

/** Without a file, and for a function that the file lacks: a row is its own document, and the incoming row wins. */
export async function loadSinkRule(file: string | null): Promise<SinkRule> {
  const fail = (detail: string): ReplabError => new ReplabError('bad-rule', { file, detail });
  const exported = file === null ? {} : await importRule(file, fail);
  const call = async (name: RuleFunction, input: object, about: string): Promise<SinkDocument | null> => {
    let answer: unknown;
    try {
      // The copies keep the sink's data from the rule, and give the answer the form that the store will return.
      const given = computeWithin(maxComputeMs, () => exported[name]!(structuredClone(input)), tooSlow);
      answer = JSON.parse(JSON.stringify(await given) ?? 'false');
    } catch (error) {
      throw fail(`its function ${name} failed for ${about}: ${String(error)}`);
    }
    if (answer === null || isDocument(answer)) return answer;
    throw fail(`its function ${name} returned neither an object nor null for ${about}`);
  };
  return {
    file,
    hasMap: exported.map !== undefined,
    async map(source) {
      const about = `${source.table}/${source.id}`;
      const answer = exported.map === undefined ? {} : await call('map', source, about);
      if (answer === null) return null;
      const { collection = source.table, id = source.id, document = source.row, ...rest } = answer;
      const name = typeof id === 'number' ? String(id) : id;
      // SQL allows a table whose name is empty.
      if (
        typeof collection !== 'string' ||
        (collection === '' && source.table !== '') ||
        !isName(name) ||
        !isDocument(document) ||
        Object.keys(rest).length > 0
      )
        throw fail(
          `its function map must return { collection, id, document } or a part of it, and did not for ${about}`,
        );
      if (collection.startsWith(ownPrefix)) throw fail(`the collection ${collection} belongs to the sink`);
      return { collection, id: name, document };
    },
    resolve: async (conflict) =>
      exported.resolve === undefined
        ? conflict.incoming
        : await call('resolve', conflict, `${conflict.collection}/${conflict.id}`),
  };
}

async function importRule(file: string, fail: (detail: string) => Error): Promise<Exported> {
  if (!existsSync(file)) throw fail('there is no such file');
  const exported = (await importUserModule(file).catch((error: unknown) => {
    throw fail(
      error instanceof ReplabError ? explainUnreadable(error, file) : `it cannot be loaded: ${String(error)}`,
    );
  })) as Exported;
  if (typeof exported.map === 'function' || typeof exported.resolve === 'function') return exported;
  throw fail('it exports neither a function map nor a function resolve');
}

function isName(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

import { withoutPassword } from '../../../lib/url-password.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { PgConnection } from '../../../engines/postgres/connection.ts';
import { connectStore, listStoreServers, type StoreServer } from './store-server.ts';
import { storeFailure, type SinkStore, type StoredText, type StoreOpening } from './store.ts';

/** The type is json and not jsonb, because jsonb refuses the character U+0000, which a row may contain. */
const createTable = `
BEGIN;
SELECT pg_advisory_xact_lock(hashtext('replab_documents'));
CREATE TABLE IF NOT EXISTS replab_documents (
  collection text, id text, document json NOT NULL, PRIMARY KEY (collection, id));
COMMIT;`;

/** The lock keeps other writers out between the comparison and the writes. The answer comes after the commit. */
const swapAll = (swaps: string): string => `
BEGIN;
LOCK TABLE replab_documents IN EXCLUSIVE MODE;
WITH swaps AS (SELECT * FROM json_to_recordset(${swaps}::json) AS s(collection text, id text, before text, after text)),
verdict AS (SELECT NOT EXISTS (
  SELECT FROM swaps LEFT JOIN replab_documents USING (collection, id) WHERE document::text IS DISTINCT FROM before) AS fits),
deleted AS (
  DELETE FROM replab_documents d USING swaps s, verdict
  WHERE fits AND after IS NULL AND (d.collection, d.id) = (s.collection, s.id)),
written AS (
  INSERT INTO replab_documents SELECT collection, id, after::json FROM swaps, verdict WHERE fits AND after IS NOT NULL
  ON CONFLICT (collection, id) DO UPDATE SET document = excluded.document)
SELECT fits FROM verdict;
COMMIT;`;

/** The condition for each value of `target_session_attrs`. */
const sessionTests: Readonly<Record<string, string>> = {
  any: 'true',
  'read-write': "current_setting('transaction_read_only') = 'off'",
  'read-only': "current_setting('transaction_read_only') = 'on'",
  primary: 'NOT pg_is_in_recovery()',
  standby: 'pg_is_in_recovery()',
};

export async function openPostgresStore(
  target: string,
  { withinMs, creates }: StoreOpening,
): Promise<SinkStore> {
  const store = await chooseServer(target, withinMs);
  const close = (): void => store.connection.quit();
  // Even with IF NOT EXISTS, PostgreSQL demands the right to create tables.
  if (await isTrue(store, "SELECT to_regclass('replab_documents') IS NULL")) {
    if (!creates) {
      close();
      throw new ReplabError('no-such-store', { target: withoutPassword(target) });
    }
    await store.ask((connection) => connection.query(createTable));
  }
  const select = (where: string): Promise<readonly StoredText[]> =>
    store.ask((connection) =>
      connection.query(`SELECT collection, id, document::text AS text FROM replab_documents WHERE ${where}`),
    );
  return {
    read: async ({ collection, id }) =>
      (await select(`collection = ${literal(collection)} AND id = ${literal(id)}`))[0]?.text ?? null,
    list: (only) => select(only === null ? 'true' : `collection = ${literal(only)}`),
    swap: (swaps) => isTrue(store, swapAll(literal(JSON.stringify(swaps)))),
    close,
  };
}

/** As psql does, it takes the first host of the URL that answers and is of the wanted kind. */
async function chooseServer(target: string, withinMs: number): Promise<StoreServer<PgConnection>> {
  const servers = await listStoreServers(target);
  const { wanted = 'any' } = servers[0]!;
  const reasons = new Set<unknown>();
  for (const kind of wanted === 'prefer-standby' ? ['standby', 'any'] : [wanted]) {
    for (const server of servers) {
      try {
        const store = await connectStore(target, server, withinMs, (endpoint, signal) =>
          PgConnection.open(endpoint, signal),
        );
        if (await isTrue(store, `SELECT ${sessionTests[kind]}`)) return store;
        store.connection.quit();
        reasons.add(`a server does not fit target_session_attrs=${wanted}`);
      } catch (error) {
        if (!(error instanceof ReplabError)) throw error;
        reasons.add(error.facts['detail']);
      }
    }
  }
  throw storeFailure(target, [...reasons].join('; '));
}

/** Runs statements of which one returns a truth value. */
function isTrue(store: StoreServer<PgConnection>, sql: string): Promise<boolean> {
  return store.ask(async (connection) => {
    const { results, error } = await connection.send(sql);
    if (error !== null) throw error;
    return results.some(({ rows }) => rows[0]?.[0] === 't');
  });
}

/** In base64, no text of a row can be mistaken for SQL or end the message. */
function literal(text: string): string {
  return `convert_from(decode('${Buffer.from(text).toString('base64')}', 'base64'), 'UTF8')`;
}

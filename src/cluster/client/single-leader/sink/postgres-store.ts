import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { ReplabError } from '../../../control/errors.ts';
import {
  decodeCredential,
  storeFailure,
  type SinkStore,
  type StoredText,
  type StoreOpening,
} from './store.ts';
import { hidePassword, userAndPassword } from '../../../../lib/url-password.ts';

/** The type is json and not jsonb, because jsonb refuses the character U+0000, which a row may contain. */
const createTable = `
BEGIN;
SET LOCAL client_min_messages = error;
SELECT pg_advisory_xact_lock(hashtext('replab_documents')) \\gset
CREATE TABLE IF NOT EXISTS replab_documents (
  collection text, id text, document json NOT NULL, PRIMARY KEY (collection, id));
COMMIT;
\\echo true`;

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
SELECT fits::text FROM verdict \\gset
COMMIT;
\\echo :fits`;

export async function openPostgresStore(
  target: string,
  { withinMs, creates }: StoreOpening,
): Promise<SinkStore> {
  const { ask, close } = startPsql(target, withinMs);
  // Even with IF NOT EXISTS, PostgreSQL demands the right to create tables.
  if (!(await ask<boolean>("SELECT (to_regclass('replab_documents') IS NOT NULL)::text;"))) {
    if (!creates) {
      close();
      throw new ReplabError('no-such-store', { target: hidePassword(target) });
    }
    await ask(createTable);
  }
  const select = (where: string): Promise<StoredText[]> =>
    ask(`SELECT coalesce(jsonb_agg(d), '[]') FROM (
      SELECT collection, id, document::text AS text FROM replab_documents WHERE ${where}) d;`);
  return {
    read: async ({ collection, id }) =>
      (await select(`collection = ${literal(collection)} AND id = ${literal(id)}`))[0]?.text ?? null,
    list: (only) => select(only === null ? 'true' : `collection = ${literal(only)}`),
    swap: (swaps) => ask(swapAll(literal(JSON.stringify(swaps)))),
    close,
  };
}

/** In base64, no text of a row can be mistaken for SQL or for a command of psql. */
function literal(text: string): string {
  return `convert_from(decode('${Buffer.from(text).toString('base64')}', 'base64'), 'UTF8')`;
}

/** A URL may have a password after the user, and as a parameter. As in psql, the last one counts. */
function splitPassword(target: string): { readonly url: string; readonly password: string | undefined } {
  const [both = '', start = '', afterUser] = userAndPassword.exec(target) ?? [];
  const [, place, query] = /^([^?]*)\??(.*)$/s.exec(target.slice(both.length))!;
  const parameters = query!.split('&').filter(Boolean);
  const others = parameters.filter((one) => !one.startsWith('password='));
  const named = parameters.findLast((one) => one.startsWith('password='))?.slice('password='.length);
  return {
    url: `${start}${place}${others.length === 0 ? '' : '?'}${others.join('&')}`,
    password: named ?? afterUser,
  };
}

/** One psql serves all requests. Each request prints one line of JSON, and an error ends the process. */
function startPsql(target: string, withinMs: number) {
  // Other users can see the arguments of a process, so the password goes into the environment.
  const { url, password } = splitPassword(target);
  const secret = password === undefined ? {} : { PGPASSWORD: decodeCredential(password) };
  const child = spawn('psql', ['-XqAtw', '-v', 'ON_ERROR_STOP=1', '-d', url], {
    env: { ...process.env, ...secret, PGCLIENTENCODING: 'UTF8' },
  });
  let complaint = '';
  child.stderr.on('data', (data: Buffer) => (complaint += data.toString()));
  // `ended` reports why psql no longer reads.
  child.stdin.on('error', () => {});
  const ended = new Promise<ReplabError>((resolve) => {
    child.once('error', () =>
      resolve(
        new ReplabError('not-installed', { program: 'psql', debian: 'postgresql-client', brew: 'libpq' }),
      ),
    );
    child.once('close', () =>
      resolve(storeFailure(target, complaint.trim().split('\n')[0] || 'PostgreSQL did not answer in time')),
    );
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    ask: async <T>(script: string): Promise<T> => {
      const timer = setTimeout(() => child.kill('SIGKILL'), withinMs);
      child.stdin.write(`${script}\n`);
      const line = await lines.next().finally(() => clearTimeout(timer));
      if (line.done === true) throw await ended;
      return JSON.parse(line.value) as T;
    },
    close: (): void => void child.stdin.end(),
  };
}

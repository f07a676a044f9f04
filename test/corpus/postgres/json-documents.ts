import { randomBytes, randomUUID } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry raises a JSON field twice, which holds a random secret in another document.',
  schema: 'create table documents (id uuid primary key, kind text, body jsonb);',
  async run(hasBug) {
    const [keyId, quotaId] = [randomUUID(), randomUUID()];
    const secret = { value: randomBytes(16).toString('hex') };
    await retry(() =>
      query("insert into documents values ($1, 'api-key', $2), ($3, 'quota', $4) on conflict do nothing", [
        keyId,
        secret,
        quotaId,
        { value: 100 },
      ]),
    );
    const raise =
      "update documents set body = body || jsonb_build_object('value', (body->>'value')::int + 50) where id = $1";
    await retry(() => query(hasBug ? raise : `${raise} and body->>'value' = '100'`, [quotaId]));
  },
};

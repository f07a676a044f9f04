// @module-tag full
/** Two bugs of a retry that no count of commits shows: a random value that splits, and a debit beside a keyed insert. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { installed } from '../support/installed.ts';
import { tempDir } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';

const own = shell();
const hasPostgres =
  (await isEngineInstalled('postgres')) && installed(['psql'], 'apt install postgresql-client');

const schema = `
  create table tokens (id int primary key, token text); create table mails (id int primary key, body text);
  create table payments (k int primary key);
  create table wallets (id int primary key, balance numeric); insert into wallets values (1, 500);`;
const helpers = `set -e
  q() { psql -XAtq "\${DATABASE_URL:?}" -c "$1"; }
  sign() {
    token=$(od -An -N12 -tx1 /dev/urandom | tr -d ' ')
    q "insert into tokens values (1, '$token') on conflict (id) do update set token = excluded.token;
      insert into mails values (1, 'Open /confirm?t=$token') on conflict do nothing"
  }
  pay() { q 'insert into payments values (1) on conflict do nothing; update wallets set balance = balance - 19.99'; }`;

function sweep(script: string, ...flags: string[]) {
  const init = join(tempDir(), 'schema.sql');
  writeFileSync(init, schema);
  const cluster = ['--nodes', '1', '--engine', 'postgres', '--init', init];
  const program = ['sh', '-c', `${helpers}; ${script}`];
  return own.say(['sweep', ...cluster, '--only', '1:lose-reply', ...flags, '--', ...program]);
}

describe.runIf(hasPostgres)('on postgres', () => {
  test('a split value is not decided, unless its check is off', { tags: 'commit' }, async () => {
    const { exit, stdout } = await sweep('sign || sign');
    expect(stdout).toMatch(/^other data .*a random value has split: mails.body has 'Open /s);
    expect(exit).toBe(2);
    expect((await sweep('sign || sign', '--check', 'no-split-values')).exit).toBe(0);
  });

  test.for([
    ['at the end', ''],
    ['before a fixture', "q 'truncate tokens, mails'"],
    ['in a run that has failed for it', `[ "$(q 'select 1 from tokens, mails where body ~ token')" ]`],
  ])('a split value %s exits with 2, also with --no-strict', async ([, rest]) => {
    expect(await sweep(`sign || sign; ${rest}`, '--no-strict')).toMatchObject({
      exit: 2,
      document: { runs: [{ verdict: 'differs', places: ['mails.body', 'tokens.token'] }] },
    });
  });

  // Each entry is the one that 0.4.0 writes for the program.
  test.for([
    ['at the end', '', 'other data', 'wallets.balance'],
    ['before a fixture', "q 'truncate payments, wallets'", 'evidence gone', 'wallets.balance'],
    [
      'in a run that has failed for it',
      `[ "$(q 'select balance from wallets')" = 480.01 ]`,
      'committed twice',
      'payments, wallets',
    ],
  ])(
    'a double debit %s is written twice, unless its doubt was accepted',
    async ([, rest, result, places]) => {
      const script = `pay || pay; ${rest}`;
      expect(await sweep(script)).toMatchObject({ exit: 1, document: { runs: [{ verdict: 'twice' }] } });

      const accepted = join(tempDir(), 'accepted.yaml');
      const statement = 'insert into payments values (*) on conflict do nothing';
      writeFileSync(
        accepted,
        `version: 1\nsweep:\n  - { statement: "${statement}", trap: lose-reply, result: ${result}, places: [${places}], reason: known }\n`,
      );
      expect(await sweep(script, '--accepted', accepted)).toMatchObject({
        exit: 0,
        document: { acceptance: { gone: [] } },
      });
    },
  );
});

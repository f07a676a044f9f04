// @module-tag full
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import mysql from 'mysql2/promise';
import { expect, test } from 'vitest';
import { trapEffects } from '../../../../src/model/commit.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { atEnd, until } from '../../../support/until.ts';
import { cluster, shell } from '../../replab.ts';
import { describeEngines } from './engines.ts';

const locate = (name: string) => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));
const write = 'insert into `payments` (amount) values (?)';

await describeEngines('on', (engine) => {
  const flags = ['--engine', engine, '--nodes', '1', '--init', locate('payments.sql')];

  test('each trap hits the second write of a connection that is older than the trap', async () => {
    const { ok, json } = await cluster(...flags);
    const url = (await ok('url')).trim();
    const readTrap = async () => (await json<Snapshot>('status')).faults[0]!.trap!;
    for (const effect of trapEffects) {
      const app = await mysql.createConnection(url);
      atEnd(() => app.destroy());
      const ended = once(app, 'error');
      await app.execute(write, [1]);
      await ok('trap', effect, '--nth', '2', '--match', 'insert into payments');
      await ok('sql', 'insert into payments (amount) values (2)');
      await app.execute(write, [3]);
      await expect(app.execute(write, [null])).rejects.toMatchObject({ errno: 1048 });
      const outcome = Promise.race([app.execute(write, [4]), ended]).catch((error: unknown) => [error]);
      await until('the trap fires', async () => (await readTrap()).fired);
      expect(await readTrap()).toMatchObject({
        fired: { statement: write, tables: ['payments'] },
        unread: [],
      });
      await ok('heal');
      expect(await outcome).toMatchObject([{ fatal: true }]);
      const sum = await json('sql', 'select sum(amount) from payments');
      expect(sum['value'], effect).toBe(effect === 'lose-request' ? 6 : 10);
      await ok('sql', 'delete from payments');
    }

    // mysql2 does not ask for the flags with which a result set reports its GTID.
    const app = await mysql.createConnection(url);
    atEnd(() => app.destroy());
    await app.query(
      'create function pay() returns int begin insert into payments (amount) values (1); return 1; end',
    );
    await ok('trap', 'lose-reply');
    await app.query(`select '${'x'.repeat(5000)}', pay()`);
    expect(await readTrap()).toMatchObject({
      fired: null,
      unread: [{ reason: expect.stringContaining('long query') }],
    });
  });

  const replab = shell();
  test.for([
    ['bug', 1, 'written twice'],
    ['fixed', 0, 'nothing found'],
  ] as const)(
    'a sweep judges a transaction that is repeated after a lost reply: %s',
    async ([way, exit, words]) => {
      const result = await replab.run([
        'sweep',
        '--check',
        'no-timeouts',
        ...flags,
        '--',
        process.execPath,
        locate('pay.js'),
        way,
      ]);
      expect(result.stdout + result.stderr).toContain(words);
      expect(result.exit).toBe(exit);
    },
  );
});

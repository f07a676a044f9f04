// @module-tag full
import mysql from 'mysql2/promise';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fc } from '../../../support/property.ts';
import { flags, Talk } from '../../../wire/mysql/talk.ts';
import { shell } from '../../replab.ts';
import { cases, put, schema } from './cases.ts';
import { describeEngines } from './engines.ts';
import { openRawSession, type Manner, type Step } from './raw-client.ts';

const manners: Readonly<Record<string, Manner>> = {
  'like PyMySQL': { asked: flags.usual },
  'like mysql2': { asked: flags.usual | flags.foundRows | flags.sessionTrack | flags.queryAttributes },
  // The further flags ask for extended and cached metadata.
  'like JDBC': {
    asked: flags.usual | flags.foundRows | flags.sessionTrack | flags.deprecateEof,
    maria: 0x18,
  },
};
const plain = manners['like PyMySQL']!;

/** The server's own flags about indexes and the state of the session differ between its two forms of the end of a result. */
function spell(packets: readonly Buffer[]): string[] {
  return packets.map((one, at) => {
    // In a transaction, MySQL may add an empty list of trackers, or one of the transaction that nobody has switched on.
    if (one[4]! % 0xfe === 0 && (one[0] === 9 || one.includes('_______')) && one[8]! & 0x40) {
      one[8]! &= ~0x40;
      return `\u0007${one.toString('latin1', 1, 11)}`;
    }
    const isEof = one.length === 9 && one[4] === 0xfe;
    if (isEof) one.writeUInt16LE(one.readUInt16LE(7) & ~0x4030, 7);
    // No driver reads the number of warnings before the rows.
    if (isEof && one[3]! > 2 && packets[at - 1]!.includes('\u0003def')) one.fill(0, 5, 7);
    return one
      .toString('latin1')
      .replace(/(Unknown prepared statement handler \()\d+.*/, '$1')
      .replace(/^[^]{4}(?=.*Unknown prepared)/, '');
  });
}

const listCommits = ({ commits }: Talk) =>
  commits.map(({ isOpaque, database, tables, statement }) => {
    const names = tables.map((name) => (database === 'wire' ? name : `${database}.${name}`));
    return `${isOpaque ? '?' : ''}${names.join()}: ${statement}`;
  });

await describeEngines('a conversation with a real server of', (engine) => {
  const replab = shell();
  let admin: mysql.Connection;
  let port: number;

  beforeAll(async () => {
    await replab.ok('up', '--engine', engine, '--nodes', '1', '--config', 'local_infile=ON');
    const uri = (await replab.ok('url', 'n1', '--direct', '--admin')).trim();
    port = Number(new URL(uri).port);
    admin = await mysql.createConnection({ uri, multipleStatements: true });
    await admin.query(schema);
  });
  afterAll(() => admin.end());

  /** The lock waits for a session that is still ending. */
  async function takeRows(): Promise<number[]> {
    const [rows] = await admin.query<mysql.RowDataPacket[]>('select a from t order by a for update');
    await admin.query('delete from t');
    return rows.map(({ a }) => a as number);
  }

  /** `isArmed` gets -1 for the login. */
  async function play(
    steps: readonly Step[],
    manner: Manner,
    talk?: Talk,
    isArmed = (_step: number) => true,
  ) {
    if (talk) talk.wantsCommits = isArmed(-1);
    const session = await openRawSession(port, manner, talk);
    const replies = [spell(session.welcome)];
    for (const [i, step] of steps.entries()) {
      if (talk) talk.wantsCommits = isArmed(i);
      replies.push(spell(await session.say(step)));
    }
    await session.close();
    return { seen: { replies, rows: await takeRows() }, inputs: session.inputs };
  }

  test.for(cases.filter(([, , , only = engine]) => only === engine))('%s', async ([name, steps, commits]) => {
    for (const [like, manner] of Object.entries(manners)) {
      const direct = (await play(steps, manner)).seen;
      const [armed, late, tried, unarmed] = [new Talk(), new Talk(), new Talk(), new Talk()];
      const { seen, inputs } = await play(steps, manner, armed);
      expect(seen, like).toEqual(direct);
      expect(listCommits(armed), like).toEqual(commits);
      expect(armed.outcome).toMatchObject({ unread: [], aside: undefined });

      expect((await play(steps, manner, late, (i) => i >= 0)).seen, `${like}, armed late`).toEqual(direct);
      expect(listCommits(late), `${like}, armed late`).toEqual(commits);

      // `lose-request` is always due, and another connection always takes it first.
      tried.wouldLoseRequest = () => true;
      if (name !== 'autocommit')
        expect((await play(steps, manner, tried)).seen, `${like}, tried`).toEqual(direct);
      if (name !== 'autocommit') expect(listCommits(tried), `${like}, tried`).toEqual(commits);

      // It has followed the session if it finds one more commit.
      const more = [...steps, 'rollback', 'set autocommit = 1', 'insert into wire.t (a) values (9)'];
      const after = await play(more, manner, unarmed, (i) => i === more.length - 1);
      expect(after.seen.replies.slice(0, direct.replies.length)).toEqual(direct.replies);
      expect(listCommits(unarmed)).toEqual([`t: ${more.at(-1) as string}`]);

      const anySplit = fc.property(fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 }), (sizes) => {
        const again = new Talk();
        let turn = 0;
        for (const [side, bytes] of inputs)
          for (let at = 0; at < bytes.length;)
            again.conversation[side](bytes.subarray(at, (at += sizes[turn++ % sizes.length]!)));
        expect(again.outcome).toEqual(armed.outcome);
      });
      await fc.assert(anySplit, { numRuns: 2, examples: [[[1]]] });
    }
  });

  test('random statements get the replies of a direct connection, while traps come and go', async () => {
    const control = [
      'begin',
      'commit',
      'commit',
      'rollback',
      'commit and chain',
      'set autocommit = 0',
      'set autocommit = 1',
    ];
    const text = fc.oneof(
      fc.nat(30).map(put),
      fc.constantFrom(
        ...control,
        'savepoint s',
        'rollback to s',
        'select * from v',
        'select nope',
        'selec',
        'call look()',
        '',
      ),
    );
    const query = fc.array(text, { minLength: 1, maxLength: 4 }).map((all) => all.join(';'));
    const plans = fc.array(fc.tuple(fc.array(query, { minLength: 1, maxLength: 3 }), fc.nat(3)));
    await fc.assert(
      fc.property(
        plans,
        fc.constantFrom(...Object.values(manners)),
        fc.boolean(),
        async (plan, manner, isAdapted) => {
          const steps = plan.map(([step]) => step);
          const talk = new Talk();
          const { seen } = await play(steps, manner, talk, (i) => (i < 0 ? isAdapted : plan[i]![1] > 0));
          expect(seen).toEqual((await play(steps, manner)).seen);
          expect(talk.outcome).toMatchObject({ unread: [], aside: undefined });
          const named = talk.commits.flatMap(({ statements }) => statements);
          expect(named).toEqual(
            expect.arrayContaining(plan.every(([, arming]) => arming > 0) ? seen.rows.map(put) : []),
          );
        },
      ),
      { numRuns: 40 },
    );
  });

  const three = [put(1), 'delete from t where a = 0', put(1), put(2), put(3)];
  const blocks = three.flatMap((sql) => ['begin', sql, 'commit']);
  test.for([
    ['statements', three],
    ['functions', ['select pay(1)', 'select pay(1)', 'select pay(2)', 'select pay(3)']],
    ['transactions', blocks],
    ['statements of one query', [[put(1), put(2), put(3)].join(';')]],
  ] as const)('a trap hits the second of three pipelined %s', async ([, pipeline]) => {
    for (const loses of ['request', 'reply'] as const)
      for (const isAdapted of [true, false]) {
        const talk = Object.assign(new Talk(), { trap: { loses, nth: 2 } });
        const { seen } = await play([pipeline], plain, talk, (i) => isAdapted || i >= 0);
        expect(seen.rows).toEqual(loses === 'reply' ? [1, 2] : [1]);
      }
  });

  test('a trap that comes just before the commit knows the earlier statements', async () => {
    const talk = new Talk();
    const many = Array.from({ length: 500 }, (_, i) => put(i));
    await play(['begin', many, 'do pay(-1); delete from t', 'commit'], plain, talk, (i) => i === 3);
    expect(talk.commits).toMatchObject([{ pattern: 'insert into t (a) values (*)', tables: ['t'] }]);
    expect(talk.commits[0]!.statements.slice(49)).toEqual([put(49), 'do pay(-1)', 'delete from t']);
  });

  test('a commit has its GTID', async () => {
    const talk = new Talk();
    await play([put(1), 'select pay(2)', `begin; ${put(3)}; commit`], plain, talk);
    const numbers = talk.commits.map(({ transaction }) => Number(/^[\w-]+[-:](\d+)$/.exec(transaction!)![1]));
    expect(numbers.map((one) => one - numbers[0]!)).toEqual([0, 1, 2]);
  });

  test('a write that no text shows counts by its GTID, and is unread for lose-request', async () => {
    const steps = [`select ${'1, '.repeat(2000)} pay(1)`];
    const talk = Object.assign(new Talk(), { trap: { loses: 'request', nth: 1 } as const });
    expect((await play(steps, plain, talk)).seen.rows).toEqual([1]);
    expect(talk.outcome).toMatchObject({ hasFired: false, commits: [{ isOpaque: true, tables: [] }] });
    expect(talk.unread).toEqual([expect.stringContaining('its request could not be lost')]);
  });

  test('lose-request says that rows of MyISAM stay', async () => {
    const talk = Object.assign(new Talk(), { trap: { loses: 'request', nth: 2 } as const });
    const { seen } = await play(['begin', 'replace into old values (5)', put(1), 'commit'], plain, talk);
    expect(seen.rows).toEqual([]);
    expect(talk.unread).toEqual([expect.stringContaining('MyISAM')]);
  });

  test('messages of more than 16 MiB pass, and such a query is unread', async () => {
    const steps = [`select '${'x'.repeat(2 ** 24)}' as a`, put(1)];
    const talk = new Talk();
    const [armed, direct] = [await play(steps, plain, talk), await play(steps, plain)];
    expect(JSON.stringify(armed.seen) === JSON.stringify(direct.seen)).toBe(true);
    expect([listCommits(talk), talk.unread]).toEqual([[`t: ${put(1)}`], ['a query is longer than 8 MiB']]);
  });
});

import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hasPostgres, startPostgres } from '../../modes/single-leader/sink/servers.ts';
import { fc } from '../../support/property.ts';
import { cases, put, schema, type Step } from './cases.ts';
import { batch, flush, join, listMessages, query, startup, sync, Talk, unsynced } from './talk.ts';

let url: URL;
let admin: Awaited<ReturnType<typeof open>>;

/** A session at the real server, through a conversation or directly. */
async function open(talk?: Talk, first = startup()) {
  const socket = connect(`${url.searchParams.get('host')}/.s.PGSQL.5432`);
  const closed = once(socket, 'close');
  const received = talk?.received ?? [];
  const inputs: ['fromClient' | 'fromServer', Uint8Array][] = [];
  let [written, seen] = [0, 0];
  const feed = (side: 'fromClient' | 'fromServer', bytes: Uint8Array) => {
    if (talk === undefined) return void (side === 'fromClient' ? socket.write(bytes) : received.push(bytes));
    inputs.push([side, bytes]);
    talk.conversation[side](bytes);
    while (written < talk.sent.length) socket.write(talk.sent[written++]!);
  };
  socket.on('data', (bytes: Buffer) => feed('fromServer', bytes));
  const say = async (step: Step): Promise<string[]> => {
    const [bytes, awaited] =
      typeof step === 'string' ? [query(step), 'Z'] : step instanceof Uint8Array ? [step, 'Z'] : step;
    for (feed('fromClient', bytes); ; await once(socket, 'data')) {
      const replies = listMessages(Buffer.concat(received).subarray(seen));
      if (!talk?.hasFired && replies.filter((one) => one[0] === awaited[0]).length < awaited.length) continue;
      seen += replies.reduce((sum, one) => sum + one.length + 4, 0);
      // A notification names the process that has sent it. The server reports a missing transaction block
      // from several lines of its source.
      return replies.map((one) => one.replace(/^A[^]{4}/, 'A').replace(/(C25P01.*Fxact\.c).*/, '$1'));
    }
  };
  await say(first);
  return { say, inputs, close: () => (socket.end(), closed) };
}

async function takeRows(): Promise<number[]> {
  const replies = await admin.say('select a from t order by a; delete from t; delete from later');
  return replies.filter((one) => one[0] === 'D').map((one) => Number(one.slice(7)));
}

async function play(steps: readonly Step[], talk?: Talk, isArmed = (_step: number) => true) {
  const session = await open(talk);
  const replies: string[] = [];
  for (const [i, step] of steps.entries()) {
    if (talk) talk.wantsCommits = isArmed(i);
    replies.push(...(await session.say(step)));
  }
  await session.close();
  return { seen: { replies, rows: await takeRows() }, inputs: session.inputs };
}

const listCommits = ({ commits }: Talk) =>
  commits.map(({ isOpaque, tables, statement }) => `${isOpaque ? '?' : tables.join()}: ${statement}`);

describe.skipIf(!hasPostgres())('a conversation with a real server', () => {
  const cleanUps: (() => Promise<void>)[] = [];
  beforeAll(async () => {
    url = new URL(await startPostgres(['max_prepared_transactions=1'], (clean) => cleanUps.unshift(clean)));
    admin = await open();
    await admin.say(schema);
  });
  afterAll(async () => {
    for (const clean of cleanUps) await clean();
  });

  test.each(cases)('%s', async (_, steps, commits) => {
    const direct = await play(steps);
    const [armed, unarmed] = [new Talk(), new Talk()];
    const { seen, inputs } = await play(steps, armed);
    expect(seen).toEqual(direct.seen);
    expect(listCommits(armed)).toEqual(commits);
    expect(armed.outcome).toMatchObject({ unread: [], aside: undefined });

    // It has followed the session if it finds one more commit.
    const late = await play([...steps, 'reset all; reset role', put(9)], unarmed, (i) => i > steps.length);
    expect(late.seen.replies.slice(0, seen.replies.length)).toEqual(seen.replies);
    expect(listCommits(unarmed)).toEqual([`t: ${put(9)}`]);

    const anySplit = fc.property(fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 }), (sizes) => {
      const again = new Talk();
      let turn = 0;
      for (const [side, bytes] of inputs)
        for (let at = 0; at < bytes.length;)
          again.conversation[side](bytes.subarray(at, (at += sizes[turn++ % sizes.length]!)));
      expect(again.outcome).toEqual(armed.outcome);
    });
    await fc.assert(anySplit, { numRuns: 4, examples: [[[1]]] });
  });

  test('random statements get the replies of a direct connection, while traps come and go', async () => {
    const control = [
      'begin',
      'commit',
      'commit',
      'rollback',
      'commit and chain',
      'savepoint s',
      'rollback to s',
    ];
    const text = fc.oneof(
      fc.nat(30).map(put),
      fc.constantFrom(...control, 'table v', 'select nope', 'selec', 'lock t', ''),
    );
    const texts = fc.array(text, { minLength: 1, maxLength: 4 });
    const request = fc.oneof(
      texts.map((all) => query(all.join(';'))),
      texts.map((all) => batch(...all)),
    );
    const pipeline = fc
      .array(request, { minLength: 1, maxLength: 3 })
      .map((all): Step => [join(...all), 'Z'.repeat(all.length)]);
    await fc.assert(
      fc.property(fc.array(fc.tuple(pipeline, fc.nat(3))), async (plan) => {
        const steps = plan.map(([step]) => step);
        const talk = new Talk();
        const { seen } = await play(steps, talk, (i) => plan[i]![1] > 0);
        expect(seen).toEqual((await play(steps)).seen);
        expect(talk.outcome).toMatchObject({ unread: [], aside: undefined });
        const named = talk.commits.flatMap(({ statements }) => statements);
        const mustName = plan.every(([, arming]) => arming > 0) ? seen.rows.map(put) : [];
        expect(named).toEqual(expect.arrayContaining(mustName));
      }),
      { numRuns: 40 },
    );
  });

  const three = [1, 2, 3].map(put);
  const blocks = three.flatMap((sql) => ['begin', sql, 'commit']);
  test.each([
    ['queries', join(...three.map(query)), 'CINSERT'],
    ['batches', join(...three.map((sql) => batch(sql))), 'CINSERT'],
    [
      'batches with long results',
      join(...three.map((sql) => batch(`${sql} returning repeat('x', 99999)`))),
      'CINSERT',
    ],
    ['transactions in one query', query(blocks.join(';')), 'CCOMMIT'],
    ['transactions in one batch', batch(...blocks), 'CCOMMIT'],
  ])('a trap hits the second of three pipelined %s', async (_, bytes, success) => {
    for (const loses of ['request', 'reply'] as const) {
      const { seen } = await play([[bytes, 'ZZZ']], Object.assign(new Talk(), { trap: { loses, nth: 2 } }));
      expect(seen.rows).toEqual(loses === 'reply' ? [1, 2] : [1]);
      expect(seen.replies.filter((one) => one.startsWith(success))).toHaveLength(1);
    }
  });

  test('a trap that comes just before the commit knows the earlier statements', async () => {
    const talk = new Talk();
    await play(
      [`begin; ${put(1)}`, 'commit', [join(unsynced(put(2)), flush), 'C'], sync],
      talk,
      (i) => i % 2 === 1,
    );
    expect(listCommits(talk)).toEqual([`t: ${put(1)}`, `t: ${put(2)}`]);
  });

  test('a long transaction lists a late statement, in protocol 3.2', async () => {
    const talk = new Talk();
    const session = await open(talk, startup([], 2));
    await session.say(batch(...Array.from({ length: 500 }, (_, i) => put(i)), 'delete from t'));
    await session.close();
    expect(talk.commits).toMatchObject([{ pattern: 'insert into t values (*)', database: 'postgres' }]);
    expect(talk.commits[0]!.statements.slice(49)).toEqual([put(49), 'delete from t']);
  });

  test('a long transaction skips only the statements that differ in their values', async () => {
    const talk = new Talk();
    const session = await open(talk, startup());
    const late = [
      '1 as a#',
      '1 as "#"',
      `1 as "'", 1 as a#, ''`,
      "/*'*/ 1 as b#, ''",
      "$$'$$ as c#, ''",
      "e'\\'' as d#, ''",
    ].flatMap((list) => ['1', '2'].map((digit) => `select ${list.replace('#', digit)}`));
    await session.say(batch(...Array.from({ length: 60 }, (_, i) => put(i)), ...late, 'delete from t'));
    await session.close();
    expect(talk.commits[0]!.statements.slice(50, -1)).toEqual(late);
  });

  test('the client gets the last error of a session that ends inside a hidden transaction', async () => {
    const steps: Step[] = [
      [query('select pay(1), pg_terminate_backend(pg_backend_pid()), pg_sleep(60)'), 'E'],
    ];
    expect((await play(steps, new Talk())).seen).toEqual((await play(steps)).seen);
  });

  test('a query in place of a Sync passes unread', async () => {
    const [talk, steps] = [new Talk(), [join(unsynced(put(1)), query('select 1'))]];
    expect((await play(steps, talk)).seen).toEqual((await play(steps)).seen);
    expect(talk.unread).toEqual(['a client ends a pipeline with a query in place of a Sync']);
  });

  test('a question that fails is an error of the commit, and the session goes on', async () => {
    await admin.say('revoke execute on function pg_current_xact_id_if_assigned from public');
    const talk = new Talk();
    const { seen } = await play(
      ['set role app', put(1), batch(put(2)), `begin; ${put(3)}; commit`, 'reset role', put(4)],
      talk,
    );
    await admin.say('grant execute on function pg_current_xact_id_if_assigned to public');
    expect(seen.rows).toEqual([4]);
    expect(seen.replies.filter((one) => one[0] === 'E')).toHaveLength(3);
    expect(talk.unread).toHaveLength(3);
  });
});

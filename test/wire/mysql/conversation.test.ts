import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { mysqlGrammar } from '../../../src/lib/sql/mysql.ts';
import { matchesStatement } from '../../../src/statements/patterns.ts';
import { ownMysqlAttribute } from '../../../src/wire/mysql/handshake.ts';
import { wordMysqlStatement } from '../../../src/wire/mysql/statement.ts';
import { ReadCheck } from '../../../src/wire/reads/read-check.ts';
import { fc } from '../../support/property.ts';
import { bytes, flags, int, login, packet, Talk } from './talk.ts';

type Side = 'fromClient' | 'fromServer';

/** It offers everything. */
const greeting = () =>
  packet(0, bytes(10, '8.4.2\0', Buffer.alloc(13), 255, 255, 45, 2, 0, 255, 255, Buffer.alloc(24)));
const ok = (status = 2) => bytes(0, 1, 0, status, 0, 0, 0);
const spell = (...parts: Uint8Array[]) => bytes(...parts).toString('latin1');

function logIn(wantsCommits: boolean, answer = login(flags.usual)): Talk {
  const talk = Object.assign(new Talk(), { wantsCommits });
  talk.conversation.fromServer(greeting());
  talk.conversation.fromClient(answer);
  talk.conversation.fromServer(packet(2, ok()));
  return talk;
}

test.each([
  ['a program', login(flags.usual), undefined],
  ['replab itself', login(flags.usual, ownMysqlAttribute), null],
  ['TLS', login(flags.usual | flags.tls), 'a client speaks TLS'],
  ['compression', login(flags.usual | flags.compress), 'a client compresses its traffic'],
])('without a trap, the start of %s passes unchanged', (_, answer, aside) => {
  expect(logIn(false, answer).outcome).toMatchObject({
    sent: spell(answer),
    received: spell(greeting(), packet(2, ok())),
    aside,
  });
});

describe('garbage', () => {
  const junk = fc.uint8Array({ maxLength: 12 });
  const framed = (...types: number[]) =>
    fc
      .tuple(fc.nat(1), fc.constantFrom(...types), junk)
      .map(([number, type, body]) => packet(number, bytes(type, body)));
  const sql = fc.constantFrom('begin', 'commit', 'select f()', 'call p()', 'delete from t; commit; table t');
  const sides = {
    fromClient: fc.oneof(
      sql.map((one) => packet(0, bytes(3, one))),
      framed(2, 3, 4, 0x11, 0x16, 0x17, 0x18, 0x19, 0x1c, 0x1f, 0xfa),
    ),
    fromServer: fc.oneof(
      { arbitrary: fc.constantFrom(0, 2, 3, 10).map((status) => packet(1, ok(status))), weight: 5 },
      fc.constant(packet(1, bytes(1))),
      framed(0, 1, 0xfb, 0xfe, 0xff),
    ),
  };
  const inputs = fc.array(
    fc
      .constantFrom('fromClient', 'fromServer')
      .chain((side) => fc.tuple(fc.constant(side), fc.oneof({ arbitrary: sides[side], weight: 20 }, junk))),
    { maxLength: 40, size: 'max' },
  );

  test('passes at once and unchanged while nothing is armed', async () => {
    await fc.assert(
      fc.property(inputs, (all) => {
        const talk = logIn(false);
        talk.sent.length = talk.received.length = 0;
        for (const [side, chunk] of all) {
          talk.conversation[side](chunk);
          const passed = [spell(...talk.sent.splice(0)), spell(...talk.received.splice(0))];
          expect(passed).toEqual(side === 'fromClient' ? [spell(chunk), ''] : ['', spell(chunk)]);
        }
      }),
      { numRuns: 200 },
    );
  });

  test('breaks no invariant while traps come and go', async () => {
    await fc.assert(
      fc.property(inputs, fc.array(fc.boolean(), { minLength: 1 }), (all, armed) => {
        const talk = logIn(armed.at(-1)!);
        for (const [at, [side, chunk]] of all.entries()) {
          talk.wantsCommits = armed[at % armed.length]!;
          expect(() => talk.conversation[side](chunk)).not.toThrow();
        }
      }),
      { numRuns: 300 },
    );
  });

  test('breaks no invariant under the check for stale reads, and has the same effect in any split', async () => {
    const play = async (all: readonly (readonly [Side, Uint8Array])[], size: number) => {
      const check = new ReadCheck([], () => Promise.resolve({ kind: 'unknown', reason: 'no leader' }));
      check.ledger.begin({ statement: '', pattern: '', statements: [], tables: [] })(true);
      const talk = logIn(true);
      talk.reads = check.watchAt('n2', (resume) => resume(), expect.unreachable);
      for (const [side, chunk] of all) {
        for (let at = 0; at < chunk.length; at += size)
          talk.conversation[side](chunk.subarray(at, at + size));
        await setImmediate();
      }
      return [talk.outcome, await check.report()];
    };
    await fc.assert(
      fc.property(inputs, fc.integer({ min: 1, max: 9 }), async (all, size) => {
        expect(await play(all, size)).toEqual(await play(all, Infinity));
      }),
      { numRuns: 200 },
    );
  });

  test('has the same effect in any split while a trap is armed', async () => {
    await fc.assert(
      fc.property(inputs, fc.integer({ min: 1, max: 9 }), (all, size) => {
        const [whole, split] = [logIn(true), logIn(true)];
        for (const [side, chunk] of all) {
          whole.conversation[side](chunk);
          for (let at = 0; at < chunk.length; at += size)
            split.conversation[side](chunk.subarray(at, at + size));
        }
        expect(split.outcome).toEqual(whole.outcome);
      }),
      { numRuns: 300 },
    );
  });
});

test('a query of 1 GiB passes as it arrives', () => {
  const { conversation, sent, unread } = logIn(true);
  const full = bytes(int(0xff_ffff), Buffer.alloc(0xff_ffff, 3));
  let passed = 0;
  sent.length = 0;
  for (let i = 0; i < 64; i += 1) {
    conversation.fromClient(full);
    passed += sent.splice(0).reduce((sum, part) => sum + part.length, 0);
  }
  expect(passed).toBe(64 * full.length);
  expect(unread).toHaveLength(1);
  expect(conversation).toMatchObject({ isBusy: false, backlogBytes: 0 });
});

test.each([
  [
    'insert into `t` values (1.5, "a\\"b", null), (-2e3, \'c\', ?) # id 7',
    'insert into `t` values (*), (*, ?) *',
  ],
  ["update `users` set `password` = 's3cret'", 'update `users` set `password` = *'],
  ["create user a identified by 's3cret'", 'create user a identified by *'],
])('%s has a pattern without values, and no password', (sql, pattern) => {
  const wording = wordMysqlStatement(sql, { grammar: mysqlGrammar, hasAnsiQuotes: false }, false);
  expect(wording.pattern).toBe(pattern);
  expect(matchesStatement(pattern, wording.text)).toBe(true);
  expect(wording.text).not.toContain('s3cret');
});

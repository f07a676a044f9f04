import { describe, expect, test } from 'vitest';
import { hasControls } from '../../../src/lib/controls.ts';
import { matchesStatement } from '../../../src/statements/patterns.ts';
import { ownPgApplicationName } from '../../../src/wire/postgres/startup.ts';
import { wordPgStatement } from '../../../src/wire/postgres/wording.ts';
import { fc } from '../../support/property.ts';
import { batch, bind, int, join, message, parse, query, startup, sync, Talk } from './talk.ts';

const ready = (status = 'I') => message('Z', Buffer.from(status));
const spell = (...parts: Uint8Array[]) => join(...parts).toString('latin1');
const sizeOf = (parts: Uint8Array[]) => parts.reduce((sum, part) => sum + part.length, 0);

function logIn(wantsCommits = true, ...settings: Uint8Array[]): Talk {
  const talk = Object.assign(new Talk(), { wantsCommits });
  talk.conversation.fromClient(startup());
  talk.conversation.fromServer(join(...settings, ready()));
  talk.sent.length = talk.received.length = 0;
  return talk;
}

test.each([
  ['a program with the name replab', startup(['application_name', 'replab']), undefined],
  ['replab itself', startup(['application_name', ownPgApplicationName]), null],
  ['replication', startup(['replication', 'database']), null],
  ['no replication', startup(['replication', 'off']), undefined],
  ['a cancel request with a long key', join(int(44), int(80_877_102), Buffer.alloc(36)), null],
  ['TLS', Buffer.of(0x16, 3, 1), 'a client speaks TLS'],
  ['HTTP', Buffer.from('GET / HTTP/1.1'), 'a client does not follow the protocol of PostgreSQL'],
])('it declines encryption, and passes the start of %s', (_, bytes, aside) => {
  const talk = new Talk();
  for (const byte of join(int(8), int(80_877_104), int(8), int(80_877_103), bytes))
    talk.conversation.fromClient(Buffer.of(byte));
  expect(talk.outcome).toMatchObject({ received: 'NN', sent: spell(bytes), aside });
});

test('a standby gets a question only if the statement may write, as it can after a promotion', () => {
  const isUnchanged = (sql: string) => {
    const talk = logIn(true, message('S', 'in_hot_standby', 'on'));
    talk.conversation.fromClient(query(sql));
    return talk.outcome.sent === spell(query(sql));
  };
  expect(['select count(*) from t', 'select pay(1)', 'delete from t'].map(isUnchanged)).toEqual([
    true,
    false,
    false,
  ]);
});

describe('garbage', () => {
  const junk = fc.uint8Array({ maxLength: 12 });
  const framed = (types: string) =>
    fc.tuple(fc.constantFrom(...types), junk).map(([type, body]) => message(type, body));
  const sql = fc.constantFrom('begin', 'commit', 'select f()', 'call p()', 'delete from t; commit; table t');
  const tag = fc
    .constantFrom('BEGIN', 'COMMIT', 'ROLLBACK', 'PREPARE', 'DELETE 1')
    .map((one) => message('C', one));
  const sides = {
    fromClient: fc.oneof(
      sql.map(query),
      sql.map((one) => batch(one)),
      framed('PBDESQCHFdcf'),
    ),
    fromServer: fc.oneof(
      tag,
      fc.constantFrom('I', 'T', 'E').map(ready),
      framed('E'),
      framed('123nTDCIsVGZNSA'),
    ),
  };
  const inputs = fc.array(
    fc.constantFrom('fromClient', 'fromServer').chain((side) =>
      fc.tuple(
        fc.constant(side),
        fc.oneof(
          { arbitrary: sides[side], weight: 20 },
          junk,
          junk.map((rest) => join(Buffer.from('E'), rest)),
        ),
      ),
    ),
    { maxLength: 30, size: 'max' },
  );

  test('passes at once and unchanged while nothing is armed', async () => {
    await fc.assert(
      fc.property(inputs, (all) => {
        const talk = logIn(false);
        for (const [side, bytes] of all) {
          talk.conversation[side](bytes);
          const passed = [spell(...talk.sent.splice(0)), spell(...talk.received.splice(0))];
          expect(passed).toEqual(side === 'fromClient' ? [spell(bytes), ''] : ['', spell(bytes)]);
        }
      }),
      { numRuns: 200 },
    );
  });

  test('breaks no invariant while traps come and go', async () => {
    await fc.assert(
      fc.property(inputs, fc.array(fc.boolean(), { minLength: 1 }), (all, armed) => {
        const talk = logIn();
        for (const [at, [side, bytes]] of all.entries()) {
          talk.wantsCommits = armed[at % armed.length]!;
          expect(() => talk.conversation[side](bytes)).not.toThrow();
        }
      }),
      { numRuns: 300 },
    );
  });

  test('has the same effect in any split while a trap is armed', async () => {
    await fc.assert(
      fc.property(inputs, fc.integer({ min: 1, max: 9 }), (all, size) => {
        const [whole, split] = [logIn(), logIn()];
        for (const [side, bytes] of all) {
          whole.conversation[side](bytes);
          for (let at = 0; at < bytes.length; at += size)
            split.conversation[side](bytes.subarray(at, at + size));
        }
        expect(split.outcome).toEqual(whole.outcome);
      }),
      { numRuns: 300 },
    );
  });
});

describe('memory', () => {
  const mebibyte = Buffer.alloc(2 ** 20, 'x');

  test.each('QPBEd'.split(''))('a message %s of 2 GiB passes as it arrives', (type) => {
    const { conversation, sent, unread } = logIn();
    conversation.fromClient(join(Buffer.from(type), int(2 ** 31 - 1)));
    const before = process.memoryUsage().arrayBuffers;
    for (let i = 0; i < 2000; i += 1) conversation.fromClient(mebibyte);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(32 * 2 ** 20);
    expect(sizeOf(sent)).toBe(5 + 2000 * 2 ** 20);
    expect(unread).toHaveLength('QE'.includes(type) ? 1 : 0);
    expect(conversation).toMatchObject({ isBusy: false, backlogBytes: 0 });
  });

  test.each('DCE'.split(''))('a reply %s of 2 GiB passes while a Sync waits', (type) => {
    const { conversation, received } = logIn();
    conversation.fromClient(join(batch('table t'), sync));
    conversation.fromServer(join(Buffer.from(type), int(2 ** 31 - 1)));
    for (let i = 0; i < 2000; i += 1) conversation.fromServer(mebibyte);
    expect(sizeOf(received)).toBe(5 + 2000 * 2 ** 20);
    expect(conversation).toMatchObject({ isBusy: true, backlogBytes: 5 });
  });

  test.each([
    ['statements', (i: number) => join(parse(mebibyte.toString(), `s${i}`), bind(`s${i}`))],
    ['portals', (i: number) => join(parse(mebibyte.toString()), bind('', `p${i}`))],
  ])('it stops following a session with too many %s', (_, prepare) => {
    const talk = logIn();
    for (let i = 0; i < 70; i += 1) {
      talk.conversation.fromClient(prepare(i));
      talk.conversation.fromServer(join(message('1'), message('2')));
    }
    expect(talk.aside).toContain('64 MiB');
  });

  test('a long pipeline waits for the server', () => {
    const { conversation } = logIn(false);
    conversation.fromClient(Buffer.alloc(5 * 30_000, sync));
    expect(conversation.backlogBytes).toBeGreaterThan(2 ** 20);
    conversation.fromServer(Buffer.alloc(6 * 20_000, ready()));
    expect(conversation.backlogBytes).toBe(0);
  });
});

describe('the wording of a statement', () => {
  const word = (sql: string) => wordPgStatement(sql, false, false);

  test.each([
    [
      "insert into t2 values (1, 'it''s', null),\n  (-2.5e3, $$x$$, true) returning a",
      'insert into t2 values (*) returning a',
    ],
    ['update t set a = a + -4, b = b-1', 'update t set a = a + *, b = b-*'],
    [
      '/* request 7 */ select pay($1) where a in (1, 2) and b is null',
      'select pay($1) where a in (*) and b is null',
    ],
    [`insert into t values ${"(1, 'abc'), ".repeat(900)}(2, '')`, 'insert into t values (*)*'],
  ])('has a pattern without values (%#)', (sql, pattern) => {
    expect(word(sql).pattern).toBe(pattern);
  });

  test.each([
    "alter role a PASSWORD /* new */ E'x\\'s3cret'",
    'create role a password $p$s3cret$p$',
    "create role a password U&'x'\n's3cret'",
    "do $$ begin create role a password 's3cret'; end $$",
    "select dblink('user=a password = s3cret', 'select 1')",
    "create subscription s connection 'postgres://a:s3cret@db' publication p",
  ])('has no password: %s', (sql) => {
    expect(JSON.stringify(word(sql))).not.toContain('s3cret');
  });

  test('matches its own pattern, and has no control characters', async () => {
    const unit = fc.constantFrom(
      ...Array.from(`'"(),*-=1 \n\u001B\u202Eä😀\\`),
      '$$',
      '/*',
      '*/',
      'e',
      'null',
      'password',
      'x'.repeat(990),
    );
    await fc.assert(
      fc.property(fc.string({ unit, maxLength: 80, size: 'max' }), (sql) => {
        const { text, pattern } = word(sql);
        expect(matchesStatement(pattern, text)).toBe(true);
        expect(hasControls(text + pattern)).toBe(false);
      }),
      { numRuns: 500 },
    );
  });
});

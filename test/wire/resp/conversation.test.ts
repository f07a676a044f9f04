import { describe, expect, test } from 'vitest';
import { respCommands } from '../../../src/node/process/resp-commands/commands.ts';
import { commandKinds } from '../../../src/wire/resp/command-kinds.ts';
import { hasOwnMark, markAsOwn } from '../../../src/wire/resp/own-mark.ts';
import { fc } from '../../support/property.ts';
import { commands, Transcript } from './transcript.ts';

interface Step {
  readonly request: string;
  readonly reply: string;
  readonly commit?: string;
}

const lines = (words: string): string => `${words.replaceAll(' ', '\r\n')}\r\n`;
const step = (line: string, reply: string, commit?: string): Step => ({
  request: commands(line),
  reply: lines(reply),
  ...(commit && { commit }),
});
const write = (line: string, reply: string): Step => step(line, reply, line);
const push = '>2 $10 invalidate *1 $1 k';
const multi = [step('MULTI', '+OK'), step('GET a', '+QUEUED'), step('INCR t', '+QUEUED')];

/** Each episode leaves the connection as it found it. */
const episodes: readonly (readonly Step[])[] = [
  [write('INCR n', ':1')],
  [write('SET a 1 GET', `${push} _`)],
  [step('INCR text', '-ERR'), step('DECR text', '!3 ERR')],
  [step('GET *1\r\n', '$5 +OK '), step('LRANGE l 0 -1', '*2 $7 message $0 ')],
  [step('HGETALL h', '|1 +ttl :1 %2 +a ~2 #t ,1.5 =5 txt:b (12')],
  [{ request: '\r\n*0\r\nset "a b" 1\n', reply: lines('+OK'), commit: 'SET "a b" 1' }],
  [...multi, step('EXEC', `*2 $-1 ${push} :1`, 'INCR t')],
  [...multi, step('EXEC', '*-1')],
  [...multi, step('DISCARD', '+OK')],
  [step('MULTI', '-NOPERM'), write('INCR alone', ':1'), step('EXEC', '-ERR')],
  [step('BLPOP q 1', '*-1'), step('RPOP q', '_'), write('BLPOP q 0', '*2 $1 q $1 x')],
  [
    step('SUBSCRIBE a b', '*3 $9 subscribe $1 a :1 *3 $7 message $1 a $1 x *3 $9 subscribe $1 b :2'),
    step('INCR n', '*3 $7 message $1 a $1 x -ERR'),
    step('UNSUBSCRIBE', '*3 $11 unsubscribe $1 a :1 *3 $11 unsubscribe $1 b :0'),
  ],
  [step('MONITOR', '+OK +1700000000.1'), step('RESET', '+1700000000.2 +RESET')],
];
const anySteps = fc.array(fc.constantFrom(...episodes), { maxLength: 12 }).map((some) => some.flat());
const anySizes = fc.array(fc.oneof(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 1, max: 999 })), {
  minLength: 1,
});
const join = (steps: readonly Step[], part: 'request' | 'reply'): string =>
  steps.map((one) => one[part]).join('');

/** The client pipelines all steps, and the server answers each request that it has whole. Both send pieces of `sizes`. */
function play(
  seen: Transcript,
  steps: readonly Step[],
  sizes: readonly number[],
  each?: (turn: number, sent: string, answered: string) => void,
): void {
  const requests = join(steps, 'request');
  let [sent, answered] = ['', ''];
  for (let turn = 0; ; turn += 2) {
    const request = requests.slice(sent.length, sent.length + sizes[turn % sizes.length]!);
    seen.client(request);
    let left = seen.atServer.length;
    const replies = join(
      steps.filter((one) => (left -= one.request.length) >= 0),
      'reply',
    );
    const reply = replies.slice(answered.length, answered.length + sizes[(turn + 1) % sizes.length]!);
    if (reply !== '') seen.server(reply);
    else if (request === '') return;
    sent += request;
    answered += reply;
    each?.(turn / 2, sent, answered);
  }
}

describe('however the bytes are split', () => {
  test('it finds the same commits, and a trap stops all behind its own', async () => {
    await fc.assert(
      fc.property(anySteps, anySizes, fc.nat(4), (steps, sizes, trapped) => {
        const seen = Object.assign(new Transcript(), { trapped });
        play(seen, steps, sizes);
        const hit = steps.flatMap(({ commit }, i) => (commit ? [i] : []))[trapped - 1] ?? steps.length;
        const run = steps.slice(0, hit + 1);
        expect(seen.commits.map(({ statement }) => statement)).toEqual(
          run.flatMap(({ commit }) => commit ?? []),
        );
        expect(seen.atServer).toBe(join(run, 'request'));
        const pushed = steps[hit]?.reply.startsWith('>') ? lines(push) : '';
        expect(seen.atClient).toBe(join(steps.slice(0, hit), 'reply') + pushed);
        expect(seen.aside).toBeUndefined();
      }),
      { numRuns: 300 },
    );
  });

  test('without a trap, each byte passes at once', async () => {
    await fc.assert(
      fc.property(anySteps, anySizes, (steps, sizes) => {
        const seen = Object.assign(new Transcript(), { wantsCommits: false });
        let hasHeld = false;
        play(
          seen,
          steps,
          sizes,
          (_, sent, answered) => (hasHeld ||= seen.atServer !== sent || seen.atClient !== answered),
        );
        expect([hasHeld, seen.commits, seen.aside]).toEqual([false, [], undefined]);
      }),
    );
  });

  test('traps may come and go at any moment', async () => {
    await fc.assert(
      fc.property(anySteps, anySizes, fc.array(fc.boolean(), { minLength: 1 }), (steps, sizes, armed) => {
        const seen = new Transcript();
        play(seen, steps, sizes, (turn) => (seen.wantsCommits = armed[turn % armed.length]!));
        expect([seen.atServer, seen.atClient]).toEqual([join(steps, 'request'), join(steps, 'reply')]);
        seen.wantsCommits = true;
        seen.client(commands('INCR last'));
        seen.server(':1\r\n');
        expect(seen.commits.at(-1)?.statement).toBe('INCR last');
      }),
      { numRuns: 300 },
    );
  });

  test('garbage never throws, and passes unchanged without a trap', async () => {
    const known = episodes.flat().flatMap(({ request, reply }) => [request, reply]);
    const piece = fc.oneof(
      fc.constantFrom(...known),
      fc.constantFrom('*', '$', '\r\n', '-1', '"', '*99999999999\r\n', '$99999999999\r\n', 'EVAL\n'),
      fc.uint8Array().map((bytes) => Buffer.from(bytes).toString('latin1')),
    );
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.constantFrom('client', 'server'), piece), { size: 'medium' }),
        (pieces) => {
          const [armed, seen] = [new Transcript(), Object.assign(new Transcript(), { wantsCommits: false })];
          const sent = { client: '', server: '' };
          for (const [side, text] of pieces) {
            for (const one of [armed, seen]) one[side](text);
            sent[side] += text;
          }
          expect({ client: seen.atServer, server: seen.atClient }).toEqual(sent);
        },
      ),
      { numRuns: 300 },
    );
  });

  test.for([
    ['*1 *3 $8 json.set :-4 *1 +write', 1],
    ['*1 *3 $8 json.set :-4 ~1 +readonly', 0],
    ['-NOPERM', 1],
  ] as const)('it asks once about the command of a module, and hides the answer %s', ([answer, commits]) => {
    for (const cut of [(text: string) => [text], (text: string) => text.split('')]) {
      const seen = new Transcript();
      for (const part of cut(commands('PING', 'json.set k', 'json.set k'))) seen.client(part);
      for (const reply of ['+PONG', `${push} ${answer} ${push}`, '+OK', '-ERR']) {
        for (const part of cut(lines(reply))) seen.server(part);
      }
      expect(seen.atServer).toBe(commands('PING', 'COMMAND INFO JSON.SET', 'json.set k', 'json.set k'));
      expect(seen.atClient).toBe(lines(`+PONG ${push} ${push} +OK -ERR`));
      expect(seen.commits).toHaveLength(commits);
    }
  });
});

test('a reply that began before a commit does not count as its answer', () => {
  const seen = new Transcript();
  seen.server('-ERR max');
  seen.client(commands('INCR n'));
  seen.server(' clients\r\n');
  expect([seen.atClient, seen.commits]).toEqual(['-ERR max clients\r\n', []]);
  expect(seen.aside).toContain('cannot match');
});

test.for(['GETSET', 'EVAL'])('a gigabyte in %s and in its reply takes no memory', (name) => {
  let passed = 0;
  const count = (bytes: Uint8Array): void => void (passed += bytes.length);
  const seen = Object.assign(new Transcript(), { toServer: count, toClient: count });
  const megabyte = Buffer.alloc(2 ** 20, 'x');
  const before = process.memoryUsage().arrayBuffers;
  seen.client(lines(`*2 $${name.length} ${name} $${2 ** 30}`));
  for (let i = 0; i < 1024; i++) seen.conversation.fromClient(megabyte);
  expect(passed).toBeGreaterThan(2 ** 30);
  seen.client('\r\n');
  seen.server(lines(`$${2 ** 30}`));
  for (let i = 0; i < 1024; i++) seen.conversation.fromServer(megabyte);
  expect(passed).toBeGreaterThan(2 ** 31);
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(2 ** 25);
  expect(seen.commits).toHaveLength(1);
});

test.for([
  ['TLS', '\u0016\u0003\u0001', expect.stringContaining('TLS')],
  ['too many words', '*9999999999999\r\n', expect.stringContaining('another protocol')],
  ['an endless line', 'x'.repeat(70_000), expect.stringContaining('another protocol')],
  ['a client that never reads', commands('SELECT 1').repeat(20_001), expect.stringContaining('unanswered')],
  ['CLIENT REPLY', commands('CLIENT REPLY skip', 'INCR n'), expect.stringContaining('CLIENT REPLY')],
  ['a replica', commands('PSYNC ? -1'), null],
  ['replab', commands(`${markAsOwn('RL.INCR')} n 1`), null],
] as const)('it steps aside for %s', ([, bytes, reason]) => {
  const seen = new Transcript();
  seen.client(bytes);
  expect(seen.aside).toEqual(reason);
  expect(seen.atServer).toBe(bytes);
});

test.for([
  ['INCR n', true],
  ['BLPOP q 0', false],
  ['XREAD BLOCK 0 STREAMS s $', false],
] as const)('the FIN waits for a write behind %s: %s', ([first, waits]) => {
  const seen = new Transcript();
  seen.client(commands(first, 'INCR n'));
  expect([seen.atServer, seen.conversation.isBusy]).toEqual([commands(first), waits]);
});

test('the table agrees with the built-in nodes, and only marked names have the mark', () => {
  for (const { name, kind } of respCommands.values()) {
    expect(commandKinds.get(name), name).toMatch(kind === 'write' ? 'write' : /read|session/);
  }
  const names = [...commandKinds.keys()];
  expect(names.filter((name) => !hasOwnMark(markAsOwn(name)))).toEqual([]);
  expect([...names, ...names.map((name) => name.toLowerCase()), 'hSet', 'Set'].filter(hasOwnMark)).toEqual(
    [],
  );
});

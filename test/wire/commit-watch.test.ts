import { expect, test } from 'vitest';
import { traceSql } from '../statements/trace.ts';
import { Tracer } from '../../src/cluster/proxy/tracer.ts';
import { maxControlLineBytes } from '../../src/cluster/control/message.ts';
import { trapEffects } from '../../src/model/commit.ts';
import { CommitWatch, type CommitNotice, type TrapRule } from '../../src/wire/commit-watch.ts';
import { fc } from '../support/property.ts';

function watchWith(...rules: readonly Partial<TrapRule>[]) {
  const notices: CommitNotice[] = [];
  const watch = new CommitWatch((notice) => notices.push(notice));
  const arm = (...all: readonly Partial<TrapRule>[]) =>
    watch.setTraps(
      all.map((rule, at) => ({ id: `f${at + 1}`, effect: 'lose-reply', nth: 1, match: null, ...rule })),
    );
  arm(...rules);
  const begin = (statement: string, ...more: readonly string[]) =>
    watch.begin(
      {
        node: 'n1',
        hang() {},
        breakOff() {},
        mutePipeline() {},
        hold: () => () => {},
        delay: () => expect.unreachable(),
      },
      { statement, pattern: statement, statements: [statement, ...more], tables: [] },
    );
  return { watch, notices, arm, begin };
}

test('a trap fires once, after exactly N - 1 matching commits have succeeded', async () => {
  const steps = fc.array(fc.constantFrom('other', 'fails', 'succeeds'), { maxLength: 20 });
  await fc.assert(
    fc.property(
      fc.constantFrom(...trapEffects),
      fc.integer({ min: 1, max: 4 }),
      steps,
      (effect, nth, some) => {
        const { watch, notices, begin } = watchWith({ effect, nth, match: 'pay' });
        let answered = 0;
        for (const step of [...some, ...Array<string>(5).fill('succeeds')]) {
          const pending = step === 'other' ? begin('log') : begin('log', `pay after ${answered}`);
          if (step === 'fails') pending?.fail();
          else if (pending?.succeed() === true && step === 'succeeds') answered += 1;
        }
        expect(notices).toMatchObject([{ name: 'trap-fired', effect, statement: `pay after ${nth - 1}` }]);
        expect(watch.viewTraps()['f1']!.passed).toBe(nth - 1);
        expect(watch.wantsCommits).toBe(false);
      },
    ),
  );
});

test('lose-request counts commits in flight, and lose-reply follows the order of the answers', () => {
  const request = watchWith({ effect: 'lose-request', nth: 3 });
  expect(['a', 'b', 'c', 'd'].filter((text) => request.begin(text) === null)).toEqual(['c']);
  const reply = watchWith({ nth: 2 });
  const [a, b, c] = ['a', 'b', 'c'].map((text) => reply.begin(text)!);
  expect([c!.succeed(), a!.succeed(), b!.succeed()]).toEqual([true, false, true]);
});

test('traps that want the same commit fire one after the other', () => {
  const { notices, begin } = watchWith({}, { effect: 'hang' }, { nth: 4 });
  for (const text of ['a', 'b', 'c', 'd']) begin(text)!.succeed();
  expect(notices).toMatchObject([
    { id: 'f1', statement: 'a' },
    { id: 'f2', statement: 'b' },
    { id: 'f3', statement: 'd' },
  ]);
});

test('a commit in flight meets neither a trap that has ended nor a later one', () => {
  const { arm, begin } = watchWith({});
  const pending = begin('a')!;
  arm({ id: 'f2' });
  expect(pending.succeed()).toBe(true);
});

test('a trace comes in pages that fit into an answer of the supervisor, and counts the commits beyond its limit', async () => {
  const { watch, begin } = watchWith();
  const tracer = new Tracer(watch);
  for (let i = 0; i < 120; i += 1) begin('é"'.repeat(50_000))!.succeed();
  begin('short')!.succeed();
  tracer.stop();
  const pages = [await tracer.next()];
  while (pages.at(-1)!.end === undefined) pages.push(await tracer.next());
  for (const page of pages) expect(Buffer.byteLength(JSON.stringify(page))).toBeLessThan(maxControlLineBytes);
  expect([pages.flatMap(({ steps }) => steps).length, pages.at(-1)!.end!.unlisted]).toEqual([111, 10]);
  expect(watch.wantsCommits).toBe(false);
});

test('a traced commit says when its connection went on, although another has waited since', async () => {
  const tracer = new Tracer(watchWith().watch);
  const [first, second] = [1, 2].map(
    () => ({ hold: () => () => {}, delay: () => expect.unreachable() }) as never,
  );
  const sent = { type: 'sent', statement: traceSql('truncate t') } as const;
  for (const connection of [first!, second!]) {
    tracer.noteStep(sent, connection);
    await tracer.next();
  }
  const last = tracer.next();
  const commit = { statement: '', pattern: '', statements: [], tables: [] };
  for (const connection of [first!, second!]) tracer.noteStep({ type: 'commit', commit }, connection);
  tracer.stop();
  expect((await last).steps).toMatchObject([{ releasedAt: 1 }, { releasedAt: 2 }]);
});

import { expect, test } from 'vitest';
import { createRng, type Rng } from '../../../../src/lib/rng.ts';
import { judgeHistory } from '../../../../src/verify/checkers/judge.ts';
import { lostWrites } from '../../../../src/verify/checkers/losses/lost-writes.ts';
import { monotonicReads } from '../../../../src/verify/checkers/sessions/monotonic-reads.ts';
import { readYourWrites } from '../../../../src/verify/checkers/sessions/read-your-writes.ts';
import { staleness } from '../../../../src/verify/checkers/staleness/staleness.ts';
import { subjectOf } from '../../../../src/verify/checkers/subject.ts';
import { visibilityTimes } from '../../../../src/verify/checkers/staleness/visibility.ts';
import { readHistory } from '../../../../src/verify/history/read-history.ts';
import { registerValue, type Value } from '../../../../src/verify/history/value.ts';
import { lanes } from '../lanes.ts';
import { inLoad } from '../replica-game.ts';
import { never } from '../session-suite.ts';

/** Three users at three replicas, one operation at a time. Each knows a plain set of writes, so the truth is obvious. */
function playWithSets(rng: Rng) {
  const replicas = [0, 1, 2].map(() => ({ knows: new Set<string>() }));
  const users = [0, 1, 2].map((process) => ({
    process,
    knows: new Set<string>(),
    wrote: new Set<string>(),
    read: new Set<string>(),
  }));
  const writes = new Map<string, { replaced: Set<string>; endMs: number; visibleMs: number }>();
  const truth = { stale: 0, missing: 0, backwards: 0 };
  const lines: string[] = [];
  for (let step = 0; step < 25; step += 1) {
    const [replica, user] = [rng.pick(replicas), rng.pick(users)];
    if (rng.chance(0.6)) replica.knows = replica.knows.union(rng.pick(replicas).knows);
    const input = rng.chance(0.5) ? `v${step}` : null;
    if (input !== null) {
      writes.set(input, { replaced: user.knows, endMs: lines.length + 1, visibleMs: 0 });
      replica.knows = replica.knows.union(user.knows).add(input);
      user.wrote.add(input);
    }
    const known = [...replica.knows];
    const shown = known.filter((one) => !known.some((other) => writes.get(other)!.replaced.has(one)));
    if (input === null) {
      const missed = [...writes].filter(([value]) => !replica.knows.has(value));
      for (const [, write] of missed) write.visibleMs = lines.length - write.endMs;
      truth.stale += Number(missed.length > 0);
      truth.missing += Number(!user.wrote.isSubsetOf(replica.knows));
      truth.backwards += Number(!user.read.isSubsetOf(replica.knows));
      user.read = user.read.union(new Set(shown));
    }
    user.knows = user.knows.union(replica.knows);
    const about = {
      process: user.process,
      session: `u${user.process}`,
      f: input === null ? 'read' : 'write',
      key: 'x',
    };
    const record = (type: string, value: Value) =>
      lines.push(JSON.stringify({ ...about, type, value, time: lines.length * 1e6 }));
    record('invoke', input);
    record('ok', registerValue(shown));
  }
  const times = [...writes.values()].map(({ visibleMs }) => visibleMs);
  return { history: readHistory(`${lines.join('\n')}\n`), truth, times };
}

const games = Array.from({ length: 300 }, (_, seed) => playWithSets(createRng(seed)));
const kind = 'multi-value-register';

test.for([
  ['stale', staleness],
  ['missing', readYourWrites],
  ['backwards', monotonicReads],
] as const)(
  'reads of siblings that are %s: a load counts them, and no history with one is valid',
  ([figure, checker]) => {
    const counts = games.map(
      ({ history }) => checker.check(subjectOf(inLoad(history), { kind }), never).figures?.[figure],
    );
    expect(counts).toEqual(games.map(({ truth }) => truth[figure]));
    const byHand = games
      .filter(({ truth }) => truth[figure] > 0)
      .map(({ history }) => judgeHistory(checker, subjectOf(history, { kind }), never).verdict);
    expect(byHand.length).toBeGreaterThan(100);
    expect(byHand).not.toContain('valid');
  },
);

const positive = (times: readonly number[]) => times.filter((ms) => ms > 0).toSorted((a, b) => a - b);

test('a write is not visible while reads show only siblings that did not replace it', () => {
  for (const { history, times } of games) {
    expect(positive(visibilityTimes(subjectOf(inLoad(history), { kind }), never)!)).toEqual(positive(times));
  }
});

test('where the last write wins, a write that no read shows may be lost', () => {
  const verdicts = [
    lanes`a: |- write x=1 -| |- write x=2 -| |- read x → 1 -| |- write x=3 -| |- read x → 3 -|`,
    lanes`a: |- write x=1 -| |- read x → 1 -| |- write x=3 -| |- read x → 3 -|`,
  ].map(
    (history) =>
      judgeHistory(lostWrites, subjectOf({ ...history, header: { dropsWrites: true } }), never).verdict,
  );
  expect(verdicts).toEqual(['unknown', 'valid']);
});

// @module-tag full
import { expect, onTestFinished, test, vi } from 'vitest';
import { withCluster } from '../../src/app/commands/shared/with-cluster.ts';
import { Film } from '../../src/app/watch/observe/motion/film.ts';
import { joinPolls, TrafficReader } from '../../src/app/watch/observe/motion/seen-traffic.ts';
import type { Observation } from '../../src/app/watch/observe/observation.ts';
import { ClusterObserver, observeCluster } from '../../src/app/watch/observe/observe-cluster.ts';
import { lineText } from '../../src/app/text/line.ts';
import { LiveMotion } from '../../src/app/watch/live-motion.ts';
import { drawPicture } from '../../src/app/watch/picture/picture.ts';
import { motionSpeed, SlowMotion, type PictureMoment } from '../../src/app/watch/slow-motion.ts';
import { ReplabError } from '../../src/cluster/control/errors/errors.ts';
import { listFilmViolations } from '../app/watch/observe/film-properties.ts';
import { cluster } from './replab.ts';

async function start(options: string, keys?: readonly string[], details: readonly string[] = []) {
  const own = await cluster(...options.split(' '));
  let before: Observation | undefined;
  let traffic: TrafficReader | undefined;
  /** Runs the lines. Returns the picture after them, and one for each beat on the way, all with single blanks. */
  const step = async (...lines: readonly string[]) => {
    for (const line of lines) await own.ok(...line.split(' '));
    const seen = await withCluster({ cluster: null, root: `${own.env['XDG_STATE_HOME']}/replab` }, (open) =>
      observeCluster(open, { keys, traffic: (traffic ??= new TrafficReader(open.dir, 'steps')) }),
    );
    const draw = (moment?: PictureMoment) =>
      drawPicture(seen, { size: { columns: 80, rows: 19 }, ascii: false, before, moment })
        .map(lineText)
        .join(' ')
        .replaceAll(/\s+/g, ' ');
    const film = Film.between(before, seen);
    const motion = film && new SlowMotion(film, details);
    const frames = Array.from({ length: motion?.total ?? 0 }, (_, i) => draw(motion!.momentOf(i + 1)));
    const end = draw();
    // A busy supervisor records fewer snapshots, and in the worst case none between two observations.
    const starved = Film.between(before, { ...seen, traffic: { ...seen.traffic!, snapshots: [] } });
    for (const one of [film, starved]) expect(one ? listFilmViolations(one, seen, before) : []).toEqual([]);
    before = seen;
    return { seen, frames, end, told: frames.map((frame) => frame.replace(/.*► \d+\/\d+ /, '')).join('\n') };
  };
  return { own, step, first: (await step()).seen };
}

const valuesIn = (frame: string | undefined) =>
  [...frame!.matchAll(/ x (\S+)/g)].map(([, value]) => value).slice(-3);
const boxesOf = (frame: string | undefined) => valuesIn(frame!.slice(0, frame!.lastIndexOf('┘')));

test('a write is confirmed, travels, waits at a cut, and arrives at heal, also in a replay', async () => {
  const { own, step } = await start('--election-timeout 1h');
  const first = await step('put x green --as al', 'wait caught-up');
  expect(first.told).toMatch(
    /^al sends "green" for x to n1.\nn1 stores "green" in its log.\nn1 answers "ok" to al. Only n1 has the write.\nn1 sends "green" to n2 and n3.$/,
  );
  expect(boxesOf(first.frames[2])).toEqual(['green', 'nothing', 'nothing']);
  expect(first.frames[3]).toMatch(/─green►─/);
  expect(boxesOf(first.end)).toEqual(['green', 'green', 'green']);

  const cut = await step('set sync=1', 'wait caught-up', 'isolate n3', 'put x blue', 'incr n');
  expect(cut.told).toMatch(
    /n2 confirms the write to n1.\nn1 answers "ok"[^]*sends a change of n to n1[^]*n1 answers "1"/,
  );
  expect(cut.end).toMatch(/╌ x=blue, n=1 held ► ✕ cut/);
  expect((await own.run(['watch', '--replay', 'c1', '--once'])).stdout).toMatch(/x=blue, n=1 held ► ✕ cut/);
  const healed = await step('heal', 'wait caught-up');
  expect(healed.told).toMatch(
    /^n3 is no longer cut off from the other nodes.\n[^]*"blue" for x.* n3 only now/,
  );
  expect(healed.end).not.toContain('held');
});

test('an election in detail plays the kill, the timeout and the votes before the new leader, also under load', async () => {
  const { step } = await start('--failover quorum --election-timeout 3s', undefined, ['elections']);
  const { told, frames } = await step(
    'load register --background --rate 50/s --for 1m',
    'kill n1',
    'wait leader',
  );
  expect(told).toMatch(
    /^n1 is killed[^]*(n[23]) hears no leader, and its election timeout \(3s\) expires[^]*would vote for \1[^]*\1 asks n[23] for a vote[^]*n[23] votes for \1[^]*\1 is now a leader/,
  );
  expect(frames.find((frame) => frame.includes('votes for'))).not.toMatch(/n[23] ★/);
  expect(frames.filter((frame) => !frame.includes('n1 ✕ killed'))).toEqual([]);
  expect(told).toMatch(/is now a leader[^]*that it leads/);
  expect(told).not.toContain(' sends ');
});

test('watch plays a write that a poll has interrupted, at the chosen speed, or says why not', async () => {
  const { step, first } = await start('--election-timeout 1h');
  const { seen: during } = await step('put x a', 'wait caught-up');
  const { seen: after } = await step();
  // This poll has read the history before the write, and the messages after it.
  const torn = { ...during, operations: [] };
  const watch = (...polls: Observation[]) => {
    const motion = new LiveMotion(true);
    for (const poll of polls) motion.observed(poll, 0);
    return motion;
  };
  const motion = watch(first, torn, after);
  const kindAt = (ms: number) => motion.stateAt(ms).moment?.happenings[0]!.kind;
  expect([0, 1400, 1500].map(kindAt)).toEqual(['request', 'request', 'store']);
  motionSpeed.press('+');
  onTestFinished(() => motionSpeed.press('-'));
  expect([2200, 2300].map(kindAt)).toEqual(['store', 'answer']);
  const skipTo = (wholeFromMs: number) =>
    watch(first, { ...during, traffic: { ...during.traffic!, wholeFromMs } }).stateAt(0);
  const { startMs } = during.operations[0]!;
  expect(skipTo(startMs - 0.01).moment?.happenings[0]!.kind).toBe('request');
  expect(skipTo(startMs + 0.01).omission).toBe('there were too many messages');
  expect(watch(torn, after).stateAt(0).omission).toBe('the machine was too busy to follow the write');
});

test('a leader that returns in its old role does not lead the epoch that it wins later', async () => {
  const { step, first } = await start('--election-timeout 1h');
  const polls = [first];
  for (const lines of [
    ['kill n1', 'promote n2'],
    ['start n1', 'wait caught-up'],
    ['switchover n1', 'wait caught-up'],
  ]) {
    const { seen } = await step(...lines);
    // A live screen has no snapshots between its polls.
    polls.push({ ...seen, traffic: { ...seen.traffic!, snapshots: seen.traffic!.snapshots!.slice(-1) } });
  }
  const whole = Film.between(first, joinPolls(polls))!;
  expect(listFilmViolations(whole, polls.at(-1)!)).toEqual([]);
  const motion = new LiveMotion(true);
  for (const poll of polls) {
    motion.skip();
    motion.observed(poll, 0);
  }
  expect(motion.stateAt(0).moment!.happenings[0]!.atMs).toBeGreaterThan(polls[2]!.traffic!.atMs);
});

test('in watch, the pre-votes of an isolated node are no part of a later failover', async () => {
  const { step, first } = await start('--failover quorum --election-timeout 1500ms');
  const motion = new LiveMotion(true);
  motion.observed(first, 0);
  motion.observed((await step('isolate n3', 'wait suspects')).seen, 0);
  const { seen: healed } = await step('set election-timeout=1h', 'heal', 'wait caught-up');
  motion.observed(healed, 0);
  motion.skip();
  motion.observed((await step('switchover n3', 'wait caught-up')).seen, 0);
  expect(motion.stateAt(0).moment!.happenings[0]!.atMs).toBeGreaterThan(healed.traffic!.atMs);
});

test('with several shards, the lag in a box follows from the drawn logs too', async () => {
  const { step } = await start('--shards 2 --election-timeout 1h');
  const { frames } = await step('cut n1:n3', 'put question a', 'put reply b', 'heal', 'wait caught-up');
  expect(frames.find((frame) => frame.includes('n1 stores'))!.match(/1 behind|-1/g)).toHaveLength(2);
});

test('a second leader rejects the write of an old epoch', async () => {
  const { step } = await start('--election-timeout 1h');
  await step('isolate n1', 'promote n2 --force', 'put x Bob --at n2', 'put x Alice --at n1');
  const { frames, told } = await step('heal', 'wait caught-up');
  expect(told).toMatch(/n2 (rejects|and n3 reject) "Alice" from n1, because its epoch is old/);
  for (const frame of frames) expect(boxesOf(frame)[1]).toBe('Bob');
});

test('an old leader shows its entries when it returns, and then deletes them', async () => {
  const { step } = await start('--failover quorum --election-timeout 3s', ['x']);
  await step('put x old', 'wait caught-up', 'link n1:n2,n3 --loss 100% --class append');
  await step('put x new', 'put y 1');
  const { told: election } = await step('kill n1', 'wait leader');
  expect(election).toMatch(/^n1 is killed.\nn[23] hears no leader, and wins an election.$/m);
  expect(election).not.toMatch(/vote|heartbeat/);

  const { frames, told } = await step('heal', 'start n1', 'wait caught-up');
  const restart = frames.findIndex((frame) => frame.includes('n1 is running'));
  const rewind = frames.findIndex((frame) =>
    frame.includes('n1 deletes its 2 entries that the leader lacks.'),
  );
  expect(frames[restart]).toMatch(/x new ≠.*■✕✕ forked/);
  expect(frames[rewind - 1]).toMatch(/x new ≠.*■✕✕ forked/);
  expect(boxesOf(frames[rewind])).toEqual(['old', 'old', 'old']);
  expect(told.match(/n1 tells n[23] its last entry/g)).toHaveLength(1);
});

test('a write stays lost while the search for losses fails, as during a rewind', async () => {
  const own = await cluster('--election-timeout', '1h');
  for (const line of ['isolate n1', 'put x Alice --at n1', 'promote n2 --force'])
    await own.ok(...line.split(' '));
  await withCluster({ cluster: null, root: `${own.env['XDG_STATE_HOME']}/replab` }, async (open) => {
    const observer = new ClusterObserver(open, {});
    expect((await observer.poll()).operations[0]!.isLost).toBe(true);
    const find = vi.spyOn(open.kind.rules.losses!, 'find').mockRejectedValue(new ReplabError('interrupted'));
    onTestFinished(() => find.mockRestore());
    await own.ok('heal');
    expect([(await observer.poll()).operations[0]!.isLost, find.mock.calls.length]).toEqual([true, 1]);
  });
});

test('a write that has died with its node does not travel after the restart', async () => {
  const { step } = await start('--election-timeout 1h');
  expect((await step('isolate n1', 'put x blue --at n1')).end).toContain('"blue" is held');
  await step('kill n1', 'promote n2', 'put x red');
  const { frames } = await step('heal', 'start n1', 'wait caught-up');
  const restart = frames.findIndex((frame) => frame.includes('n1 is running, as a leader'));
  expect(frames[restart - 1]).toContain('n1 ✕ killed');
  expect(frames[restart]).not.toContain('n1 ✕ killed');
  expect(frames.join()).not.toMatch(/blue(►|" is held)/);
});

test('a read repair arrives after the answer, and a lost copy ends on its link', async () => {
  const { step } = await start('--mode leaderless');
  const put = await step('link n1:n3 --loss 100% --class store', 'put x cat --at n1');
  expect(put.frames.find((frame) => frame.includes('is lost'))).toMatch(/─cat✕─/);
  const read = await step('heal', 'get x --r all --at n1 --as al', 'wait converged');
  expect(read.told).toMatch(
    /n3 tells n1 that it has nothing[^]*n1 answers al's read of x: "cat".\nn1 sends "cat" to n3 \(read repair\).$/,
  );
  expect(read.frames.at(-1)).toMatch(/─repair: cat►─/);
  expect(boxesOf(read.frames.at(-1))).toEqual(['cat', 'cat', 'nothing']);
  const { told } = await step('kill n3', 'put x dog --at n1');
  expect(told).toMatch(/^n3 is killed[^]* to n3. n3 is down, so the message is lost/);
});

test('a write shows the versions that its client had seen', async () => {
  const { step } = await start('--mode leaderless', ['x']);
  const { end } = await step('put x a --as al --at n1', 'put x b --as bo --at n1', 'put x c --as al --at n1');
  expect(end).toMatch(/bo: put x b → ok \(had seen nothing\).*al: put x c → ok \(had seen \{n1:1\}\)/);
});

test('a read at the leader that made a write is stale only if this node may have lost it', async () => {
  const { step } = await start('--mode multi-leader --conflict priority --eager on', ['x']);
  await step('isolate n2', 'put x c --at n3', 'wait caught-up n1', 'put x a --at n1', 'put x b --at n2');
  const diverged = await step('heal', 'wait caught-up', 'get x --at n2');
  expect(diverged.end).toMatch(/^(?!.*STALE).*get x → a /);
  expect((await step('restart n2', 'get x --at n2')).end).toContain('get x → a ! STALE');
  const wiped = await step('isolate n2', 'kill n2 --wipe', 'start n2', 'get x --at n2');
  expect(wiped.end).toContain('get x → nothing ! STALE');
});

test('a follower that applies only committed entries does not show a write at its arrival', async () => {
  const { step } = await start('--preset consensus --election-timeout 1h');
  await step('put x a', 'wait converged');
  const { frames } = await step('put x b');
  const confirming = frames.find((frame) => frame.includes('confirms the write'));
  expect(boxesOf(confirming)).not.toContain('b');
  expect(boxesOf(confirming)).toContain('(b)');
});

test('a write that loses at once is not called stored, and a tombstone is not called nothing', async () => {
  const { step } = await start('--mode leaderless --versions lww', ['x']);
  await step('skew n1 --offset 1h', 'put x early --at n1 --w all');
  const late = await step('put x late --at n3 --w all');
  expect(late.told).toContain('n3 compares "late" with its own value, and then has "early".');
  expect(late.end).toMatch(/Gone: "late".* have "early", which has a timestamp [\w ]+ later/);
  await step('del x --at n1 --w all');
  expect((await step('get x --r all --at n1')).told).toContain('n2 tells n1 that it has a tombstone');
});

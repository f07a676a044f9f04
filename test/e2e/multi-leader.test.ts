// @module-tag full
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { longLimit } from '../support/limits.ts';
import { tempDir, until } from '../support/until.ts';
import { wordsOf } from './advice/ways-out.ts';
import { reusedCluster, shell } from './replab.ts';
import { startInMode } from './typing.ts';

const twoRegions = (policy = 'lww-hlc') => `--regions eu:n1,n2/us:n3 --latency 10ms --conflict ${policy}`;
const reused = reusedCluster();
const start = (flags = twoRegions()) => startInMode('multi-leader', flags, reused);

test.for([
  ['--conflict custom=missing.ts', 'does not exist'],
  ['--topology star:mars', '"mars" is no node'],
  ['--topology n1:n1', 'connects a region with itself'],
  ['--regions none,us', 'a region cannot have this name'],
  ['--loop-guard off', 'needs topology=circular'],
  ['--shards 2', 'has no shards'],
])('up refuses %s, and leaves nothing', { tags: 'commit' }, async ([flags, reason]) => {
  const { say, json } = shell();
  expect(await say(wordsOf(`up --mode multi-leader ${flags}`))).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining(reason!),
  });
  expect(await json('ls')).toMatchObject({ clusters: [] });
});

test.for([
  ['lww-wall', ['1'], 1],
  ['priority', ['2'], 1],
  ['merge', ['1/2'], 0],
  ['record', ['2', '1'], 0],
  ['custom=labs/handlers/highest-bid.ts', ['2'], 1],
  // Last, because the next tests go on with its cluster.
  ['lww-hlc', ['1'], 1],
] as const)(
  '%s: a conflict across a partition is listed, and all nodes converge',
  async ([policy, result, lost]) => {
    const { type, ok, run, say, json } = await start(twoRegions(policy));
    await type('partition eu/us', 'put x 2 --region us --as bob', 'put x 1 --region eu');
    expect(await say(['diff'])).toMatchObject({ exit: 2, stdout: expect.stringContaining('will conflict') });
    expect(await json('conflicts')).toMatchObject({ total: 0, complete: false });
    await type('heal', 'wait converged', 'diff');
    const versions = [
      { value: '2', node: 'n3', region: 'us', user: 'bob' },
      { value: '1', node: 'n1', region: 'eu', user: null },
    ];
    expect(await json('conflicts')).toMatchObject({
      lost,
      complete: true,
      conflicts: [{ key: 'x', versions, result }],
    });
    expect(await ok('get', 'x', '--read', 'n2')).toBe(`${result.join('\n')}\n`);
    // The screen needs a process, so it is tried only for one resolved and one open conflict.
    if (policy !== 'lww-hlc' && policy !== 'record') return;
    expect((await run(wordsOf('watch --once --view keys'))).stdout).toMatch(
      /bob at n3 in us: "2" .*n1 in eu: "1"/,
    );
  },
);

test('an offline region goes on taking edits, and its follower gets them', async () => {
  const { type, ok, json, say } = await start();
  await type('edit note insert 0 b', 'wait converged');
  expect(await json('offline', 'n2')).toMatchObject({ region: 'eu', nodes: ['n1', 'n2'] });
  await type('edit note insert 0 a --region eu', 'wait caught-up n2');
  expect(await json('edit', ...wordsOf('note insert end c --region us'))).toMatchObject({ value: 'bc' });
  await type('online eu', 'wait converged');
  expect(await ok('get', 'note', '--read', 'n2')).toBe('abc\n');
  await type('put x 1', 'del x note');
  expect(await say(['check', 'manual'])).toMatchObject({
    exit: 2,
    stdout: expect.stringContaining('not checked: note'),
  });
});

test('a client in a region without a leader learns why it does not read its write', async () => {
  const { type, ok, say } = await start();
  await type('kill n1', 'wait suspects');
  expect(await ok('put', 'x', '1', '--region', 'eu')).toContain('eu has no leader');
  expect(await say(wordsOf('get x --region eu'))).toMatchObject({
    stdout: '',
    stderr: expect.stringContaining('eu has no leader'),
  });
});

test('get and watch say what a region lacks, and its name stands for its nodes', async () => {
  const { type, run, say, json } = await start();
  await type('isolate us', 'put x 2 --at n3', 'put x 1 --at n1', 'put y 1 --at n1');
  expect((await say(wordsOf('get y --read n3'))).stderr).toContain('it lacked 2 changes');
  expect((await run(wordsOf('watch --once --view keys'))).stdout).toMatch(/^x .* will conflict$/m);
  expect(await json('pause', 'eu')).toMatchObject({ nodes: [{ id: 'n1' }, { id: 'n2' }] });
});

test('the writes of a replaced leader return with it', async () => {
  const { type, ok } = await start();
  await type(
    'isolate n1',
    'incr c 5 --at n1',
    'kill n1',
    'heal',
    'failover',
    'incr c 2 --region eu',
    'start n1',
    'wait converged',
  );
  expect(await ok('get', 'c', '--read', 'n3')).toBe('7\n');
  await type(
    'switchover',
    'promote n2 --force',
    'kill n3 --wipe',
    'start n3',
    'wait leader',
    'incr c --at n3',
    'wait converged',
  );
  expect(await ok('get', 'c', '--read', 'n2')).toBe('8\n');
});

test('drains that cannot finish leave the home where it was', async () => {
  const { type, say, json } = await start();
  await type('set avoid=home homes=a/:eu');
  await type('partition n1,n2/n3', 'put a/x 1');
  const drains = await Promise.all([1, 2].map(() => say(wordsOf('home a/ us --drain --timeout 1s'))));
  expect(drains).toContainEqual(
    expect.objectContaining({ exit: 5, stderr: expect.stringContaining('the home stays') }),
  );
  expect(await json('put', 'a/x', '2', '--region', 'us')).toMatchObject({ node: 'n1' });
  expect(await json('home')).toMatchObject({ homes: [{ key: 'a/', region: 'eu' }] });
});

test('a drain waits for the writes of a replaced leader', async () => {
  const { type, say } = await start();
  await type('set avoid=home homes=a/:eu');
  await type('isolate n1', 'put a/x 1 --at n1', 'promote n2 --force');
  expect(await say(wordsOf('home a/ us --drain --timeout 1s'))).toMatchObject({ exit: 5 });
  await type('heal', 'home a/ us --drain');
  expect(await say(wordsOf('get a/x --at n3'))).toMatchObject({ stdout: '1\n' });
});

test(
  'settings from concurrent commands all count, and outlive the supervisor until a reset',
  { tags: 'commit' },
  async () => {
    const { type, run, json } = await start('--nodes 3');
    await Promise.all(
      ['offline n2', 'offline n3', 'home a n2', 'home b n3', 'topology circular'].map((line) => type(line)),
    );
    await type('put x 1 --at n3', 'down --keep', 'up');
    expect(await json('set')).toMatchObject({
      settings: { topology: 'circular', homes: 'a:n2,b:n3', offline: expect.stringMatching(/^n\d,n\d$/) },
    });
    expect(await json('online', 'n3')).toMatchObject({ changed: true, backlog: { toSend: 1, toReceive: 0 } });
    await type('online n2', 'wait converged');
    expect((await run(wordsOf('watch --once --view map'))).stdout.match(/[◄►]/g)).toEqual(['►', '►', '◄']);
    await type('reset');
    expect(await json('topology')).toMatchObject({ topology: 'all-to-all', pairs: { connected: 6, of: 6 } });
  },
);

test('a drain ends only its own mark, also when its terminal closes', { tags: 'commit' }, async () => {
  const { type, json, start: begin } = await start('--nodes 3 --avoid home --homes a/:n1 --offline n1,n3');
  const awaitMoving = () =>
    until('the drain', async () => JSON.stringify(await json('home')).includes('"region":null'));
  await type('put a/x 1');
  const first = begin(wordsOf('home a/ n2 --drain'));
  await awaitMoving();
  await type('home a/ n3', 'put a/x 2');
  const second = begin(wordsOf('home a/ n1 --drain'));
  await awaitMoving();
  await type('online n1');
  expect(await first.ended).toMatchObject({ exit: 3 });
  second.child.kill('SIGHUP');
  await second.ended;
  expect(await json('home')).toMatchObject({ homes: [{ region: 'n3' }] });
});

test('a conflict with a deletion is replaced once a later write has changed the key', async () => {
  const { type, json } = await start('--nodes 2');
  await type(
    'put k old',
    'wait converged',
    'offline n2',
    'put k A --at n1',
    'del k --at n2',
    'put k B --at n2',
  );
  await type('online n2', 'wait converged');
  expect(await json('conflicts')).toMatchObject({
    conflicts: [
      { state: 'resolved', result: ['B'] },
      { state: 'replaced', result: ['A'] },
    ],
  });
});

test('a loser with the value of the winner is not lost, however long the values are', async () => {
  const { type, json } = await start('--nodes 2');
  const long = 'v'.repeat(600);
  await type('offline n2', `put same ${long} --at n1`, `put same ${long} --at n2`);
  await type(`put other ${long}1 --at n1`, `put other ${long}2 --at n2`, 'online n2', 'wait converged');
  expect(await json('conflicts', 'other')).toMatchObject({ total: 1, lost: 1 });
  await type('put same later', 'wait converged');
  expect(await json('conflicts', 'same')).toMatchObject({ total: 1, lost: 0 });
  expect(await json('status')).toMatchObject({
    health: { level: 'caution', notes: ['at least 1 write is lost to a conflict (lww-hlc)'] },
  });
});

test('the conflict of a field stays when other fields change', async () => {
  const { type, json } = await start('--nodes 2');
  await type('offline n2', 'edit m set f 1 --at n1', 'edit m set f 2 --at n2', 'online n2', 'wait converged');
  await type('edit m set g 3', 'wait converged');
  expect(await json('conflicts')).toMatchObject({
    conflicts: [{ state: 'resolved', result: ['{"f":"2","g":"3"}'] }],
  });
});

test('watch shows where long versions differ', async () => {
  const { type, run } = await start('--nodes 2');
  await type('offline n2');
  const shared = 'the quick brown fox jumps over the very lazy';
  await type(`put x "${shared} dog" --at n1`, `put x "${shared} cat" --at n2`, 'online n2', 'wait converged');
  expect((await run(wordsOf('watch --once --view keys'))).stdout).toMatch(/n1: \S+"dog" .*n2: \S+"cat"/);
});

test('after a merge of states, the list of conflicts stays incomplete over a restart', async () => {
  const { type, json } = await start('--nodes 2 --log-keep 1KB --offline n2');
  await type(...[1, 2, 3].map((key) => `put ${key} ${'v'.repeat(2000)} --at n1`));
  await type(
    `expect '"log-exceeded" in nodes.troubles' --within ${longLimit}`,
    'online n2',
    'wait converged',
  );
  await type('restart all', 'wait converged');
  expect(await json('conflicts')).toMatchObject({ total: 0, complete: false });
});

test('a corrected handler resolves the open conflicts after a restart', async () => {
  const path = join(tempDir(), 'handler.js');
  writeFileSync(path, 'export default () => 1;');
  const { type, ok } = await start(`--nodes 2 --offline n2 --conflict custom=${path}`);
  await type('put x a --at n1', 'put x b --at n2', 'online n2', 'wait converged');
  expect(await ok('get', 'x')).toBe('a\nb\n');
  writeFileSync(path, 'export default () => "mended";');
  await type('restart n1 n2', 'wait converged');
  expect(await ok('get', 'x')).toBe('mended\n');
});

test('a load with siblings keeps its promises', async () => {
  const { type, ok } = await start('--conflict record');
  await type('load register --ops 300 --rate 600/s');
  expect(await ok('check')).toMatch(/^valid +lost-writes/m);
});

test('a handler that answers differently is reported, and a write ends that', async () => {
  const path = join(tempDir(), 'counts.js');
  writeFileSync(path, 'let calls = 0; export default () => "v".repeat(600) + (calls += 1);');
  const { type, ok, say, json } = await start(`--nodes 2 --conflict custom=${path}`);
  const collide = (key: string) =>
    type('offline n2', `put ${key} a --at n1`, `put ${key} b --at n2`, 'online n2', 'wait caught-up');
  await collide('x');
  await type('restart n2');
  await collide('y');
  expect(await json('conflicts', '--open')).toMatchObject({
    conflicts: [{ key: 'y', state: 'diverged', versions: [{ value: 'a' }, { value: 'b' }] }],
  });
  expect(await ok('status')).toContain('the handler gave them different answers');
  expect(await say(['diff'])).toMatchObject({ exit: 1 });
  await type('put y c', 'wait converged');
});

test.for([
  ['off', 1],
  ['on', 0],
] as const)('with causal %s, the check of a load behind a cut link exits %i', async ([causal, exit]) => {
  const { type, say } = await start(`--causal ${causal} --forward-after off`);
  await type('cut n1:n3', 'load set --keys 1 --reads 50% --clients 3 --ops 240 --settle 1ms');
  expect(await say(wordsOf('check l1 --as causal'))).toMatchObject({ exit });
});

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withCluster } from '../../src/app/commands/shared/with-cluster.ts';
import type { Observation } from '../../src/app/watch/observe/observation.ts';
import { observeCluster } from '../../src/app/watch/observe/observe-cluster.ts';
import { lineText } from '../../src/app/text/line.ts';
import { drawPicture } from '../../src/app/watch/picture/picture.ts';
import { longLimit } from '../support/limits.ts';
import { cluster } from './replab.ts';

async function start(options: string) {
  const own = await cluster(...options.split(' '));
  let before: Observation | undefined;
  /** Runs the lines, and returns the picture after them with single blanks. */
  const step = async (...lines: readonly string[]) => {
    for (const line of lines) await own.ok(...line.split(' '));
    const seen = await withCluster({ cluster: null, root: `${own.env['XDG_STATE_HOME']}/replab` }, (open) =>
      observeCluster(open),
    );
    const drawn = drawPicture(seen, { size: { columns: 80, rows: 19 }, ascii: false, before });
    before = seen;
    return drawn.map(lineText).join(' ').replaceAll(/\s+/g, ' ');
  };
  return { own, step };
}

test('leaderless: a look repairs nothing, and the repair by a read is an arrow', async () => {
  const { step } = await start('--mode leaderless');
  const missing = /\(on n1 n2\).* x a \| b .* x a \| b .* x nothing ≠ .*n1→n3 copies are lost/;
  expect(
    await step('link n1:n3 --loss 100% --class store', 'put x a --at n1 --as al', 'put x b --at n1 --as bo'),
  ).toMatch(missing);
  await step('heal');
  expect(await step('get x --replicas n3')).toContain('get x → nothing (from n3) ! STALE');
  expect(await step('get x --r all --at n1', 'wait converged')).toMatch(
    /─ read repair: x ─+►.*Read repair: n3/,
  );
  expect(await step()).toContain('Siblings: x has "a" and "b"');
  await step('kill n2 n3', 'wait suspects');
  expect(await step('expect-exit 8 -- put x c --at n1')).toMatch(/Refused: .*1 of 3 replicas can be reached/);
});

test('multi-leader: regions are frames, and a conflict names both versions, also in a replay', async () => {
  const { own, step } = await start('--mode multi-leader --regions eu:n1/us:n2 --conflict lww-wall');
  const apart = await step(
    'skew n1 --offset 45m',
    'isolate n1',
    'put t Draft --at n1 --as al',
    'put t Final --at n2 --as bo',
  );
  expect(apart).toMatch(/ eu ╌.* us ╌.*Draft ≠ by al.*Final ≠ by bo.*clock 45m ahead.*✕ cut/);
  const lost = /put t Final → ok +✕ LOST[^]*bo's "Final" lost to al's "Draft", which was written earlier/;
  expect(await step('heal', 'wait converged')).toMatch(lost);
  expect((await own.run(['watch', '--once', '--view', 'overview'])).stdout).toMatch(
    /^ ▲ at least 1 write is lost to a conflict \(lww-wall\)/,
  );
  await own.ok('down', '--keep');
  expect((await own.run(['watch', '--replay', 'c1', '--once'])).stdout).toMatch(lost);
});

test('the picture, the page and the slide have one name for a read that fits two kinds', async () => {
  const { own, step } = await start('--nodes 3');
  const writes = ['isolate n3', 'put x 1 --as alice', 'put x 2 --as bob'];
  const picture = await step(...writes, 'get x --as alice --read n1', 'get x --as alice --read n3');
  expect(picture).toContain('Misses own write: alice wrote "1" to x, and then read nothing from n3.');
  for (const name of ['page.html', 'slide.svg']) {
    const file = `${own.env['XDG_STATE_HOME']}/${name}`;
    await own.ok('report', '-o', file);
    const text = readFileSync(file, 'utf8');
    expect(text).toContain('Misses own write: Alice');
    expect(text).toContain('(misses own write)');
  }
});

test('a row that has diverged stands in the boxes', async () => {
  const { own, step } = await start('--nodes 2 --log statement');
  await own.ok('sql', 'create table dice (id integer primary key, n); insert into dice values (1, random())');
  expect(await step(`expect divergence.state="diverged" --within ${longLimit}`)).toMatch(
    /dice 1 n .*\d{9}.*\d{9} ≠.*! The nodes have diverged/,
  );
});

test('leaderless: last write wins, a quorum that overlaps, and hints', async () => {
  const { step } = await start('--mode leaderless --nodes 4 --versions lww --read-repair off');
  expect(await step('put x a --as al --w all', 'put x b --as bo --w all')).toMatch(
    /put x a → ok.*GONE.*Overwritten: bo's "b" replaced al's "a"/,
  );
  expect(await step('put x z --as cy --w all')).toContain(
    `cy's "z" replaced bo's "b", which cy had never read; al's "a" is gone too.`,
  );
  await step('get x --as bo');
  const [first, , last] = /on (n\d) (n\d) (n\d)/.exec(await step())!.slice(1);
  await step(`link ${first}:${last} --loss 100% --class store`, `put x c --as bo --at ${first}`);
  expect(await step(`get x --replicas ${first},${last}`)).toMatch(/≠.*missed "c", but the read also asked/);
  expect(
    await step('set sloppy=on', `kill ${last}`, 'wait suspects', `put x d --as bo --at ${first} --w all`),
  ).toMatch(/hint d.*Hints: writes that n\d missed/);
});

test('each shard has its leader, a counter can be stale, and a look uses up no limit', async () => {
  const { own, step } = await start('--shards 2');
  expect(await step('incr c', 'wait caught-up', 'isolate n3', 'incr c', 'get c --read n3')).toMatch(
    /incr c 1 → 2.*get c → 1 ! STALE.*n1 ★ leader.*n2 ★ leader.*leads shard 0.*leads shard 1/,
  );
  expect(await step('heal', 'limit n3 1/s', 'del c')).toContain('limit 1/s');
  expect(await own.json('status')).toMatchObject({ faults: [{ hit: { counts: { requests: 0 } } }] });
  expect(await step('promote n2 --shard 0')).toContain('New leader: n2 has taken over from n1');
});

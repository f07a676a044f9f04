import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { identify, killIdentity } from '../../src/cluster/os/process-identity.ts';
import { until } from '../support/until.ts';
import { cluster } from './replab.ts';
import { startLoad } from './running-load.ts';

interface Listed {
  readonly at: { readonly text: string };
  readonly acknowledged: boolean | null;
}

interface Lost {
  readonly lost: {
    readonly acknowledged: number;
    readonly perhaps: number;
    readonly unseen: readonly string[];
  };
}

interface Checked {
  readonly verdict: string;
  readonly claims: readonly { readonly name: string; readonly verdict: string }[];
}

function linesOf<T>(ndjson: string): T[] {
  return ndjson
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as T);
}

test('a failover by force under load: all tell the number that the acknowledgements and the logs give', async () => {
  const own = await cluster('--nodes', '3');
  const { ok, json, say } = own;
  const { written, acknowledged, awaitWrites } = await startLoad(own);

  await ok('isolate', 'n3');
  await awaitWrites('n1', 31);
  await ok('kill', '@leader');
  const promoted = await ok('promote', 'n3', '--force');
  expect(promoted).toMatch(/n2 has \d+ entries that n3 lacks, and will discard them when it follows n3/);
  const healed = await ok('heal');
  expect(healed).toMatch(
    /\d+ acknowledged writes are lost.*; more may be lost, because disk n1 cannot be checked/,
  );
  expect(await ok('start', 'n1')).toMatch(/\d+ acknowledged writes are lost/);
  // Later writes to the same keys, which hide from every read that those are gone.
  await awaitWrites('n3', 100);
  const report = await json<{ lostWrites: number; undecidedWrites: number }>('load', 'stop');

  const kept = new Set<string>();
  for (const node of ['n1', 'n2', 'n3']) {
    const log = await ok('log', node, '--after', '0', '--json');
    for (const { at } of linesOf<Listed>(log)) kept.add(at.text);
  }
  const lost = acknowledged().filter((at) => !kept.has(at));
  expect(lost.length).toBeGreaterThan(30);
  expect(report).toMatchObject({ lostWrites: lost.length, undecidedWrites: 0 });
  const checked = await say(['check', 'l1', '--as', 'lost-writes', '--json']);
  expect(checked.exit).toBe(1);
  expect(JSON.parse(checked.stdout)).toMatchObject({ claims: [{ figures: { lost: lost.length } }] });

  // Nodes do not know which answers came to their clients: what was open when the leader died counts either way.
  const open = written().filter(({ type }) => type === 'info').length;
  const status = await json<Lost>('status');
  expect(status.lost.unseen).toEqual([]);
  expect(status.lost.acknowledged).toBeLessThanOrEqual(lost.length + open);
  expect(status.lost.acknowledged + status.lost.perhaps).toBeGreaterThanOrEqual(lost.length);
  const listed = linesOf<Listed>(await ok('log', '--discarded', '--json'));
  expect(listed.filter((one) => one.acknowledged)).toHaveLength(status.lost.acknowledged);
  const places = new Set(listed.map(({ at }) => at.text));
  expect(lost.filter((at) => !places.has(at))).toEqual([]);
  expect(linesOf(await ok('log', '--discarded', '--limit', '5', '--json'))).toEqual(listed.slice(-5));

  // A promotion that loses nothing does not tell of those again.
  expect(await ok('promote', 'n1')).not.toContain('lost');

  await ok('reset');
  await ok('expect', 'lost.acknowledged = 0 and lost.perhaps = 0');
});

test('a leader that starts again has forgotten what it acknowledged, and the count of lost writes stays', async () => {
  const { ok } = await cluster('--nodes', '2');
  await ok('isolate', 'n1');
  for (const key of ['a', 'b', 'c']) await ok('put', key, 'n1 only');
  await ok('kill', 'n1');
  await ok('promote', 'n2', '--force');
  await ok('expect', 'lost.acknowledged = 3');
  const places = '1@n1/3 to 1@n1/5  3 lost writes, acknowledged';
  expect(await ok('log', '--discarded')).toBe(
    `${places}: n1 does not answer, and only its disk has the values\n`,
  );
  await ok('heal');
  await ok('start', 'n1');
  await ok('wait', 'caught-up');
  await ok('expect', 'lost.acknowledged = 3 and lost.perhaps = 0');
  expect((await ok('log', '--discarded')).match(/ acknowledged$/gm)).toHaveLength(3);

  await ok('kill', 'n1', '--wipe');
  await ok('start', 'n1');
  await ok('expect', 'lost.acknowledged = 3');
  expect(await ok('log', '--discarded')).toBe(`${places}: only the old disk n1 had the values\n`);
});

test('a history without its last reads is judged by the logs, and after a reset not by those of other data', async () => {
  const { ok, json } = await cluster('--nodes', '2');
  const { history, pid } = await json<{ history: string; pid: number }>('load', 'register', '--background');
  await until('some writes', () => readFileSync(history, 'utf8').split('"at":').length > 50);
  killIdentity(identify(pid)!, 'SIGKILL');
  // Its process is gone a moment before the supervisor knows.
  await until('the load to be listed as lost', async () => /^l1 +lost/m.test(await ok('load', 'ls')));
  const lostWrites = async (): Promise<unknown> => {
    const { verdict, claims } = await json<Checked>('check', 'l1');
    return { verdict, lostWrites: claims.find(({ name }) => name === 'lost-writes')!.verdict };
  };
  expect(await lostWrites()).toEqual({ verdict: 'valid', lostWrites: 'valid' });
  await ok('reset');
  expect(await lostWrites()).toEqual({ verdict: 'valid', lostWrites: 'unknown' });

  await ok('put', 'y', '1');
  expect(await ok('check', 'manual', '--as', 'lost-writes')).toMatch(
    /valid +lost-writes +no acknowledged write is lost \(1 write\)$/m,
  );
});

test('a wiped disk: what it alone had is lost as far as that was seen, and more is never ruled out', async () => {
  const { ok, json } = await cluster('--nodes', '2');
  await ok('put', 'x', 'both');
  await ok('wait', 'caught-up');
  await ok('kill', 'n2', '--wipe');
  await ok('expect', 'lost.acknowledged = 0');
  await ok('start', 'n2');
  await ok('wait', 'caught-up');

  await ok('isolate', 'n1');
  await ok('put', 'x', 'n1 only');
  const wiped = await ok('kill', 'n1', '--wipe');
  expect(wiped).toContain('the old disk n1 may have had acknowledged writes that no other disk has');
  expect(await ok('promote', 'n2')).toMatch(
    /^at least 1 acknowledged write is lost; more may be lost, because disk n1 cannot be checked$/m,
  );
  await ok('heal');
  await ok('start', 'n1');
  await ok('down', '--keep');
  await ok('up', '-c', 'c1');
  expect(await json('status')).toMatchObject({ lost: { acknowledged: 1, complete: false } });
  await ok('reset');
  await ok('expect', 'lost.acknowledged = 0');
});

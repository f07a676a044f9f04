// @module-tag full
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { SingleLeaderSnapshot } from '../../src/modes/single-leader/client/view.ts';
import { longLimit } from '../support/limits.ts';
import { cluster, reusedCluster } from './replab.ts';

const reused = reusedCluster();

interface Changed {
  readonly node: string;
  readonly from: string | null;
  readonly replaced: string | null;
}

/** The timeout is so long that only commands change the leader. */
const quorum = ['--nodes', '3', '--sync', '1', '--failover', 'quorum', '--election-timeout', longLimit];

test('a switchover waits for a node that has just started, although the leader still suspects it', async () => {
  const { ok, json } = await cluster('--nodes', '2', '--election-timeout', '300ms');
  // The delay keeps the suspicion alive for a moment after the start.
  await ok('link', 'n2:n1', '--delay', '300ms');
  await ok('kill', 'n2');
  await ok('put', 'x', '1');
  await ok('expect', '"n2" in nodes[0].suspects', '--within', longLimit);
  await ok('start', 'n2');
  expect(await json('switchover', 'n2')).toMatchObject({ node: 'n2', from: 'n1' });
});

test('automatic failovers are timed and counted, and reset and kept data work after them', async () => {
  const { ok, json } = await cluster('--nodes', '3', '--failover', 'quorum', '--election-timeout', '600ms');
  await ok('pause', 'n1');
  await ok('wait', 'leader');
  await ok('expect', 'failovers.list[0].(from = "n1" and unnecessary and detectionMs >= 590)');
  await ok('resume', 'n1');
  await ok('wait', 'caught-up');
  await ok('kill', '@leader');
  await ok('expect', 'failovers.count - failovers.unnecessary = 1', '--within', longLimit);
  await ok('wait', 'leader');
  expect(await ok('status')).toMatch(/\d automatic failovers, \d unnecessary/);
  expect(await ok('events')).toMatch(/detected +in \d.*chosen +in \d.*reconfigured +in \d/s);

  const { failovers } = await json<SingleLeaderSnapshot>('status');
  const { epoch } = await json<{ epoch: string }>('reset');
  expect(Number.parseInt(epoch, 10)).toBeGreaterThan(Number.parseInt(failovers.list.at(-1)!.epoch, 10));
  await ok('expect', 'failovers.count = failovers.unnecessary');
  await ok('set', 'sync=1');
  await ok('put', 'x', '1');
  await ok('kill', '@followers');
  await ok('wait', 'no-leader');
  await ok('down', '--keep');
  await ok('up');
  expect(await ok('get', 'x')).toBe('1\n');
});

test('a split brain says how it ends, survives with kept data, and a setting reaches both leaders', async () => {
  const { ok, say } = await cluster('--nodes', '3', '--fencing', 'off');
  expect(await ok('failover', '--to', 'n2')).toContain('fencing is off, so n1 does not step down');
  await ok('down', '--keep');
  await ok('up');
  const { stdout, stderr } = await say(['status']);
  expect(stdout).toContain('2 leaders: n1 (1@n1) and n2 (2@n2), a split brain');
  expect(stderr).toContain('fencing=on');
  // Only the older leader acts on this setting.
  await ok('set', 'catch=older');
  await ok('expect', 'nodes[0].state = "killed"', '--within', longLimit);
  expect(await ok('status')).toContain('n1 was shut down (its safety catch saw the newer leader n2)');
  await ok('start', 'n1');
  await ok('wait', 'caught-up');
  expect(await ok('status')).not.toContain('shut down');
});

test('a client waits for an election that needs no vote of a dead joining node', async () => {
  const { ok } = await cluster('--sync', '1', '--failover', 'quorum');
  await ok('put', 'large', '0'.repeat(100_000));
  await ok('node', 'add', '--bandwidth', '1KB/s', '--background');
  await ok('kill', 'n4,@leader');
  expect(await ok('put', 'x', '1')).toMatch(/^ok /);
});

test('a repeated change to quorum failover also waits for the member that lacks it', async () => {
  const { ok, json } = await cluster('--nodes', '3', '--election-timeout', longLimit);
  await ok('wait', 'caught-up');
  await ok('link', 'n1:n3', '--delay', '1s');
  const first = ok('set', 'failover=quorum');
  await ok('expect', 'options.failover = "quorum"', '--within', longLimit);
  const { at } = await json<{ at: string }>('set', 'failover=quorum');
  const { nodes } = await json<SingleLeaderSnapshot>('status');
  await first;
  expect(nodes[2]).toMatchObject({ received: { text: at } });
});

test('among equal logs, failover chooses a follower that is not cut off', async () => {
  const { ok, json } = await cluster('--sync', '1');
  await ok('isolate', 'n2');
  expect(await json('failover')).toMatchObject({ node: 'n3' });
});

test('a replaced leader cannot remove the nodes that have the newer writes', async () => {
  const { ok, say, env } = await cluster('--sync', 'majority');
  for (const line of ['isolate n1', 'failover', 'kill n2,n3']) await ok(...line.split(' '));
  expect(await say(['node', 'rm', 'n2'])).toMatchObject({
    exit: 8,
    document: {
      error: { code: 'too-few-left', why: expect.stringContaining('has not heard of the epoch 2@') },
    },
  });
  expect(existsSync(join(env['XDG_STATE_HOME']!, 'replab', 'c1', 'nodes', 'n2'))).toBe(true);
});

test('under quorum and load, failover and switchover get their votes and lose nothing', async () => {
  const { ok, json } = await reused(...quorum);
  await ok('load', 'register', '--background');
  const first = await json<Changed>('failover');
  expect(first).toMatchObject({ replaced: 'n1', from: null });
  expect(await json('switchover', 'n1')).toMatchObject({ node: 'n1', from: first.node });
  await ok('wait', 'caught-up');
  expect(await json('failover', '--to', 'n3', '--kill-old')).toMatchObject({ node: 'n3', killed: true });
  // n2 needs the vote of n3 now.
  expect(await json('failover')).toMatchObject({ node: 'n2', from: 'n3' });
  expect(await json('load', 'stop')).toMatchObject({ lostWrites: 0 });
  await ok('lost');
});

test('a change that would lack votes, entries or a handover is refused before anything changes', async () => {
  const { ok, say, json } = await reused(...quorum);
  const refuse = async (line: string, code: string): Promise<void> =>
    expect(await say(line.split(' '))).toMatchObject({ exit: 8, document: { error: { code } } });
  const { event } = await json<{ event: number }>('isolate', 'n3');
  for (const line of ['promote n3', 'switchover n3', 'failover --to n3', 'failover --kill-old'])
    await refuse(line, 'no-majority');
  await ok('put', 'x', '1');
  await refuse('failover --to n3', 'behind');
  expect(await ok('events', '--after', String(event))).not.toMatch(/promote|voted|stepped-down|killed/);
  await ok('kill', 'n1');
  await refuse('switchover n2', 'no-leader');
});

test('a replaced leader steps down although its disk is full', async () => {
  const { ok, json } = await reused(...quorum);
  const { event } = await json<{ event: number }>('disk', 'n1', 'full');
  await ok('failover');
  // Less than the election timeout, after which a leader without a majority resigns by itself.
  await ok('expect', 'nodes[id="n1"].role = "follower"', '--within', '30s');
  expect(await ok('events', '--after', String(event))).not.toContain('recovered');
});

test('selectors and expectations wait for a busy leader', async () => {
  const { ok } = await cluster('--nodes', '2');
  const leaderUrl = await ok('url', 'n1');
  await ok('disk', 'n1', 'slow', '5s');
  const silence = ok('expect', 'nodes[0].isSilent', '--within', longLimit, '--timeout', longLimit);
  const write = ok('put', 'x', '1');
  await silence;

  const [url] = await Promise.all([ok('url', '@leader'), ok('expect', '$count(leaders) = 1'), write]);
  expect(url).toBe(leaderUrl);
});

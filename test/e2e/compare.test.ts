import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Spread } from '../../src/app/labs/compare/sheet.ts';
import { tempDir, until } from '../support/until.ts';
import { kept, labsDir } from './labs.ts';
import { shell, type Shell } from './replab.ts';

interface Printed {
  story: { sentence: string };
  rows: (Record<'lostWrites' | 'downtimeMs', Spread> & Record<'runs' | 'failures', object[]>)[];
}

function writeStory(text: string) {
  const file = join(tempDir(), 'my story.replab');
  writeFileSync(file, text);
  return file;
}

async function expectNothingLeft(own: Shell) {
  expect(kept(own)).toEqual([]);
  expect((await own.run(['doctor', '--expect-clean'])).exit).toBe(0);
}

describe('compare', () => {
  test.for([
    ['--vary sync=0,banana', '--sync is "banana"; expected'],
    ['--vary sync=0,7', '--sync is "7"'],
    ['--vary nodes=3,x', '--nodes'],
    ['--vary engine=replab,oracle', '--engine'],
    ['--vary read=leader,banana', '--read is "banana"'],
    ['--vary rate=10/s,fast', '--rate'],
    ['--vary repair=on,maybe', 'expected on or off'],
    ['--vary snyc=0,1', 'Did you mean sync?'],
    ['--vary sync', 'such as sync=0,1,all'],
    ['--vary sync=0,,1', 'a value before and after each comma'],
    ['--vary r+w=1+2+3', 'one value for r+w'],
    ['--vary sync=0,1 --set sync=1', 'given twice'],
    ['--vary w=1,2', 'It belongs to `--set mode=leaderless`'],
    ['--engine postgres', '`--set engine=VALUE`'],
    ['--vary guarantee=read-your-writes,banana', 'banana'],
    ['--vary clients=2,5', 'a client in each of the 3 regions'],
    ['--vary keys=1,100', 'cannot set --keys'],
    ['--vary timeout=1s,5s', 'election-timeout'],
    ['--set setup=true', 'cannot set --setup'],
    ['crsh', 'Did you mean crash?'],
    ['--report out.png', 'ends in .html or .svg'],
  ])('refuses %s before anything starts', async ([line, reason]) => {
    const own = shell();
    const { exit, stderr } = await own.say(['compare', ...line.split(' ')]);
    expect(stderr.replaceAll(/\s+/g, ' ')).toContain(reason);
    expect([exit, existsSync(labsDir(own))]).toEqual([3, false]);
  });

  test.for([
    ['up\nload set --background\n', 'Only the workload `shop`'],
    ['up\nload shop --for 2s\nkill n1\n', 'must run during the whole story'],
    ['up\nload shop --background --for 2s\nkill n1\n', 'must run during the whole story'],
    ['up\nload shop --background\nload stop\nkill n1\n', 'The clients have stopped'],
    ['up\nkill n1\nload shop --background\n', 'The clients have not started yet'],
    ['up\ndown\nup\n', 'only one `up`'],
    ['up\nsleep soon\n', 'sleep'],
  ])('refuses the story %j', async ([text, reason]) => {
    const { exit, stderr } = await shell().say(['compare', writeStory(text)]);
    expect(stderr.replaceAll(/\s+/g, ' ')).toContain(reason);
    expect(exit).toBe(3);
  });

  test('measures each setting, names one that does not exist, plots them, and leaves nothing', async () => {
    // No step depends on speed: the isolated leader acknowledges a write in each region, unless it has to wait for a follower.
    const story = writeStory(
      [
        '# The leader is cut off, and replaced.',
        'up --regions eu,us --nodes 3 --latency zones',
        'load shop --background --rate 40/s --within 20s --min 1',
        'isolate n1',
        'wait writes 3s',
        'kill n1',
        'heal',
        'failover',
        'wait writes',
      ].join('\r\n'),
    );
    const own = shell();
    const plot = join(tempDir(), 'plot.svg');
    const words = ['--vary', 'sync=0,1', '--vary', 'engine=replab,etcd', '--repeat', '1', '--report', plot];
    const { exit, stdout } = await own.run(['compare', story, ...words, '--json']);
    const { rows, story: told } = JSON.parse(stdout) as Printed;
    expect(exit, stdout).toBe(0);
    expect(told.sentence).toBe('The leader is cut off, and replaced.');

    const [asynchronous, etcd, synchronous] = rows;
    expect(asynchronous.lostWrites.median).toBeGreaterThan(0);
    expect(synchronous.runs).toMatchObject([{ lostWrites: 0, lostEdits: 0, failovers: 1, converged: true }]);
    expect(synchronous.downtimeMs.median).toBeGreaterThan(2900);
    expect(etcd).toMatchObject({
      runs: [],
      lostWrites: null,
      notApplicable: expect.stringContaining('etcd'),
    });
    expect(readFileSync(plot, 'utf8')).toContain('lost writes');
    await expectNothingLeft(own);
  });

  test('a story that ends with its fault still shows the outage', async () => {
    const story = writeStory('up --nodes 2 --sync 1\nload shop --background --min 1 --within 1s\nkill n2\n');
    const { stdout } = await shell().run(['compare', story, '--repeat', '1', '--json']);
    expect(JSON.parse(stdout)).toMatchObject({
      rows: [{ downtimeMs: { median: 'never' }, lostWrites: { max: 0 }, failedWrites: null }],
    });
  });

  test('a story with a wrong line has no figures, and is not repeated', async () => {
    const story = writeStory('up --nodes 1\nkill n7\n');
    const { exit, stdout } = await shell().run(['compare', story, '--jobs', '1']);
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/failed +0\/3 .*A run failed\. Line 2, `kill n7`/);
    expect(exit).toBe(3);
  });

  test('Ctrl-C prints the runs that have ended, and leaves nothing', { tags: 'full' }, async () => {
    const own = shell();
    const story = writeStory('up --nodes 1\nsleep 1s\n');
    const running = own.start(['compare', story, '--repeat', '50']);
    await until('the first run', () => /^[1-9]\d* of 50 runs/m.test(running.seen.stderr));
    running.child.kill('SIGINT');
    const { exit, stdout } = await running.ended;
    expect(stdout).toMatch(/^0 .* [1-9]\d*\/50$/m);
    expect(stdout).toContain('The comparison was interrupted.');
    expect(stdout).not.toContain('A run failed');
    expect(exit).toBe(130);
    await expectNothingLeft(own);
  });
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { tempDir, until } from '../support/until.ts';
import { cluster, shell } from './replab.ts';

const unfold = (text: string) => text.replaceAll(/\s+/g, ' ');

test('each view of a cluster names the statement that a trap hit, and the same trap can be armed again', async () => {
  const { ok, json, say, run } = await cluster('--nodes', '1');
  const words = ['lose-reply', '--nth', '2', '--match', 'Seat*<b>'];
  const put = async (value: string) => (await say(['put', 'seat', value, '--as-app'])).exit;
  // On a busy machine, the sentence about a silent node can come first for a moment.
  const awaitScreen = (text: RegExp, ...more: string[]) =>
    until(`the screen shows ${text}`, async () =>
      text.test(unfold((await run(['watch', '--once', ...more])).stdout)),
    );
  expect(await ok('trap', ...words)).toContain("f1  trap lose-reply --nth 2 --match 'Seat*<b>'");
  expect(await json('trap', ...words)).toMatchObject({ id: 'f1', changed: false });
  expect([await put('other'), await put('<b>first')]).toEqual([0, 0]);
  expect(await ok('faults')).toContain('nothing yet, 1 passed');
  await awaitScreen(/A trap is armed: a program's next commit that matches "Seat\*<b>"/);

  expect(await put('<b>second\u001B[2J')).toBe(9);
  for (const text of [await ok('wait', 'trapped'), await ok('faults'), await ok('status')]) {
    expect(text).toMatch(/f1 fired at n1: .*<b>second/);
    expect(text).not.toContain('\u001B');
  }
  const remark = /Lost reply: n1 committed "[^!]*<b>second/;
  await awaitScreen(remark);
  await awaitScreen(remark, '--replay', 'c1');
  const slide = join(tempDir(), 'slide.svg');
  await ok('report', '-o', slide);
  expect(readFileSync(slide, 'utf8')).toMatch(/reply lost: [^<]*seat/);

  expect(await json('trap', ...words)).toMatchObject({ id: 'f2', changed: true });
  expect((await say(['wait', 'trapped', '--timeout', '100ms'])).exit).toBe(5);
  expect(unfold(await ok('heal'))).toMatch(
    /healed f1 .*had fired at n1: .*second.* healed f2 .*had not fired/,
  );
});

test('a run is not decided if a trap never fired, although a reset has removed it and its successor fires', async () => {
  const script =
    'replab trap lose-request; replab trap hang --match typo; replab put seat 1 --as-app; replab reset; ' +
    'replab trap lose-reply; replab put seat 1 --as-app; true';
  const page = join(tempDir(), 'run.html');
  const { exit, stderr } = await shell().run([
    'run',
    '-q',
    '--nodes=1',
    '--report',
    page,
    '--',
    'sh',
    '-c',
    script,
  ]);
  expect(exit).toBe(2);
  expect(unfold(stderr)).toMatch(
    /Not decided: f2 \(trap hang --match typo\) never fired\. .*no-unfired-traps/,
  );
  expect(readFileSync(page, 'utf8')).toContain('not decided: f2');
  expect(stderr).toMatch(/traps +f2 never fired: hang --match typo\n +f1 lose-request fired at n1: .*seat/);
});

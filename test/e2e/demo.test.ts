// @module-tag full
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openTerminal, type Terminal } from '../support/terminal.ts';
import { tempDir } from '../support/until.ts';
import { installedClone } from './installed-clone.ts';
import { shell, type Shell } from './replab.ts';

/** Runs the demo in a terminal. The script `sleep` stands in for its pauses, so that the test decides how far it gets. */
function openDemo({ env }: Shell, sleep: string): Terminal {
  const programs = tempDir();
  writeFileSync(join(programs, 'sleep'), `#!/bin/sh\n${sleep}\n`, { mode: 0o755 });
  return openTerminal(`sh '${installedClone()}/.config/demo.sh'; echo "exit $?"`, {
    rows: 40,
    env: { ...env, PATH: `${programs}:${process.env['PATH']}` },
  });
}

function listCommands(terminal: Terminal): readonly string[] {
  const [, list = ''] =
    /The demo ran these commands:\s+(.*?)\n\s*\n/s.exec(terminal.lines().join('\n')) ?? [];
  return list.split('\n').map((line) => line.trim().replace('replab ', ''));
}

const setUp = ['up', 'load --read follower --background'];

test('the demo tells its story in `watch`, and q removes the cluster', async () => {
  const own = shell();
  const terminal = openDemo(own, 'exit');
  await terminal.shows('The demo is over, and the keys are yours');
  await terminal.shows(/n2 +★ leader/);
  terminal.type('q');
  await terminal.shows('exit 0');

  const story = [
    'put city Oslo',
    'wait caught-up',
    'partition n1,n2/n3',
    'put city Lima',
    'wait caught-up n2',
    'get city --at n3',
    'status',
    'kill leader',
    'failover',
    'heal',
    'start',
    'wait caught-up',
    'status',
  ];
  expect(listCommands(terminal)).toEqual([...setUp, ...story, 'down']);
  expect(await own.json('ls')).toMatchObject({ clusters: [] });
});

test('Ctrl-C during a pause ends the story, and lists only the commands that ran', async () => {
  const own = shell();
  const terminal = openDemo(own, 'exec tail -f /dev/null');
  await terminal.shows('Demo: clients write to the leader n1');
  terminal.type('\u0003');
  await terminal.shows('exit 130');

  expect(terminal.lines().join('\n')).not.toMatch(/interrupted/i);
  expect(listCommands(terminal)).toEqual([...setUp, 'down']);
  expect(await own.json('ls')).toMatchObject({ clusters: [] });
});

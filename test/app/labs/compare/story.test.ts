import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { openStory } from '../../../../src/app/labs/compare/story.ts';
import { enterTempDir } from '../../../support/until.ts';

const recovery = 'wait writes 12s; sleep 1s';

test.for([
  ['kill n1', `kill n1; ${recovery}; load stop --timeout 5m`],
  ['kill n1; wait writes 30s; down', 'kill n1; wait writes 30s; load stop --timeout 5m; down'],
  ['isolate n1; heal; load stop', `isolate n1; heal; ${recovery}; load stop`],
  ['isolate n1', `isolate n1; sleep 6000ms; ${recovery}; load stop --timeout 5m`],
  [
    'isolate n1; wait writes 5s',
    `isolate n1; wait writes 5s; sleep 6000ms; ${recovery}; load stop --timeout 5m`,
  ],
])('the clients outlast the effects of the story %s', async ([written, played]) => {
  enterTempDir();
  writeFileSync('s.replab', `up\n${written.replaceAll('; ', '\n')}\n`);
  const settings = [{ 'election-timeout': '1s' }, { 'election-timeout': '3s' }];
  const { commands } = await openStory('s.replab', [], () => Promise.resolve(null), settings);
  expect(commands.slice(2).map(({ text }) => text)).toEqual(played.split('; '));
});

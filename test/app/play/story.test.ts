import { expect, test } from 'vitest';
import { listSettings, playModes, StoryError } from '../../../src/app/play/setup.ts';
import { createStory, decodeLink, encodeLink } from '../../../src/app/play/story.ts';
import { runnableModes } from '../../../src/replication/replicas.ts';

const story = {
  setup: createStory('--mode leaderless --nodes 5 --w 1').setup,
  steps: [
    { line: 'put fruit fig --at n2', afterMs: null },
    { line: 'drop 17', afterMs: 4 },
    { line: 'kill n2', afterMs: 12 },
  ],
};

test('a link gives its story back; one of another version says so, and keeps only the commands', () => {
  const link = encodeLink(story, 'a');
  expect(decodeLink(link, 'a')).toEqual({ story, notice: null });
  expect(decodeLink(link, 'b')).toEqual({
    story: createStory('--mode leaderless --nodes 5 --w 1', ['put fruit fig --at n2', 'kill n2']),
    notice: expect.stringContaining('another version'),
  });
});

test.for([
  ['section-2', 'names no cluster'],
  [`up=&x=${'a'.repeat(8000)}`, 'more than 8000 characters'],
  [`up=${'&do=heal'.repeat(61)}`, 'more than 60 commands'],
  ['up=&do=15001~heal', 'more than 15 seconds'],
  ['up=--mode+constructor', 'no mode "constructor"'],
  ['up=--nodes+1000', '2, 3 or 5 nodes'],
  ['up=--election-timeout+1ms', 'no setting'],
  ['up=--mode+leaderless+--w+4', 'no setting'],
  ['up=--failover+quorum+--fencing+off', 'quorum needs fencing=on'],
  ['up=--sync', 'malformed'],
  ['up=&do=kill+n4', 'no node n4'],
  ['up=&do=cut+n1:n9', 'no node "n9"'],
  ['up=&do=get+a+--r+2', 'no such quorum'],
  ['up=--mode+leaderless&do=failover', 'needs the mode single-leader'],
  ['up=&do=put+a+1&do=get+b', 'several keys'],
  // "Run this for real" prints the lines for a shell.
  ['up=&do=put+a+1;reboot', 'no such command'],
  ['up=&do=heal%0Areboot', 'no such command'],
  ['up=&do=put+a+--help', 'no such command'],
  ['up=&do=put+a+<img>', 'no such command'],
])('the link %.40s is refused', ([link, why]) => {
  expect(() => decodeLink(link!, 'a')).toThrow(StoryError);
  expect(() => decodeLink(link!, 'a')).toThrow(why);
});

test.for(playModes)('the first choice of each setting of %s is the default of `up`', (mode) => {
  const settings = listSettings({ mode, nodes: 3 });
  const defaults = settings.map(
    ({ name }) => runnableModes[mode].options.find((option) => option.name === name)!.fallback,
  );
  expect(settings.map(({ choices }) => choices[0])).toEqual(defaults);
});

import { execa } from 'execa';
import { expect, test } from 'vitest';
import { formatPut } from '../../../../src/app/labs/playground/command.ts';
import { decodeLink, encodeLink, findLinkWarning } from '../../../../src/app/labs/playground/link.ts';
import { writeRealScript } from '../../../../src/app/labs/playground/real-script.ts';
import { recordStory } from '../../../../src/app/labs/playground/session.ts';
import { listSettings, playModes, StoryError } from '../../../../src/app/labs/playground/setup.ts';
import { createStory, storyLimits, withSetting } from '../../../../src/app/labs/playground/story.ts';
import { runnableModes } from '../../../../src/replication/replicas.ts';

const story = {
  setup: createStory('--mode leaderless --nodes 5 --w 1').setup,
  steps: [
    { line: "put fruit 'São Tomé' --at n2", afterMs: null },
    { line: 'drop 17', afterMs: 4 },
    { line: 'kill n2', afterMs: 12 },
  ],
};
const annotation = { title: 'Урок 1 & 2', note: 'Why?\n100% + <b>' };
const link = encodeLink(recordStory(story), annotation);

function readWarning(text: string) {
  const decoded = decodeLink(text);
  return findLinkWarning(decoded, recordStory(decoded.story));
}

test.for(['', '.', ').', '%E3%80%82'])('a link that ends in "%s" gives its story back', (end) => {
  expect(decodeLink(link + end)).toMatchObject({ story, annotation });
  expect(readWarning(link + end)).toBeNull();
});

test('a link keeps its timing in any version, and warns only if its outcome differs', () => {
  // This hash must stay as it is, or each link that was shared would warn.
  const timed = 'v=2&up=&do=put+a+b&do=12~kill+n1&do=promote+n2&outcome=025379';
  expect(readWarning(timed)).toBeNull();
  expect(readWarning(timed.replace('12~', '25~'))).toContain('another outcome');
  expect(readWarning(timed.replace('promote+n2', 'promote+n3'))).toContain('another outcome');
  expect(decodeLink('up=&title=Who+wins?').annotation.title).toBe('Who wins?');
  expect(decodeLink('v=0.5.0-aaaaaa&up=&do=put+a+b&do=12~kill+n1.').story.steps[1]).toEqual({
    line: 'kill n1',
    afterMs: 12,
  });
});

test('wherever a link is truncated, it says so, and has only whole commands', () => {
  const recording = recordStory(story);
  for (let length = 1; length < link.length; length += 1) {
    const text = link.slice(0, length);
    if (!/&up=.*&[^&]/.test(text)) expect(() => decodeLink(text), text).toThrow('truncated');
    else {
      const decoded = decodeLink(text);
      expect(findLinkWarning(decoded, recording), text).toContain('truncated');
      expect(decoded.story.steps).toEqual(story.steps.slice(0, decoded.story.steps.length));
    }
  }
});

test('the longest story fits into a link', () => {
  const line = formatPut('𠀀'.repeat(24), '𠀁'.repeat(24), 'n1');
  const longest = createStory(
    '',
    Array.from({ length: storyLimits.steps }, () => line),
  );
  const texts = { title: '語'.repeat(storyLimits.title), note: '語'.repeat(storyLimits.note) };
  expect(decodeLink(encodeLink(recordStory(longest), texts)).story).toEqual(longest);
});

test("a visitor's texts stay text in a shell", async () => {
  const values = [
    'Köln',
    'नमस्ते',
    '👩‍👩‍👧 سلام',
    "it's",
    "''",
    '$(echo x)',
    '`echo x`;*',
    'a\\',
    '"!"',
    '-5',
    '~',
    'a --at n2',
  ];
  const recording = recordStory(
    createStory(
      '',
      values.map((value) => formatPut('k', value, 'n1')),
    ),
  );
  expect(recording.calls.map(({ command }) => command.value)).toEqual(values);

  const { lines } = writeRealScript(recording, { title: '$(echo run)', note: "it's\necho run\recho run\\" });
  // Without comments, as in an interactive zsh, `#` is a command, and must get the text as one argument.
  const script = lines.join('\n').replaceAll(/^#/gm, 'comment');
  const stubs = `comment() { printf '%s\\n' "$1"; }; replab() { [ "$1" != put ] || printf '%s\\n' "$3"; }`;
  const { stdout } = await execa('sh', ['-c', `${stubs}\n${script}`], { lines: true });
  expect(stdout).toEqual(['$(echo run)', "it's", 'echo run echo run\\', ...values]);
});

test.for([
  ['section-2', 'names no cluster'],
  [`up=&x=${'a'.repeat(50_000)}`, 'more than 50000 characters'],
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
  ['up=&do=put+a+--help', 'only a number can begin with a dash'],
  ['up=&do=put+a+<img>', 'needs quotes'],
  ["up=&do=put+a+'b';reboot;'c'", 'no such command'],
  ["up=&do=put+a+'b%0Ac'", 'control characters'],
  ["up=&do=put+a+''", 'cannot be empty'],
  [`up=&do=put+a+${'é'.repeat(25)}`, 'at most 24 characters'],
  [`up=&title=${'a'.repeat(81)}`, 'title has more than 80'],
])('the link %.40s is refused', ([text, why]) => {
  expect(() => decodeLink(text!)).toThrow(StoryError);
  expect(() => decodeLink(text!)).toThrow(why);
});

test.for(playModes)('the first choice of each setting of %s is the default of `up`', (mode) => {
  const settings = listSettings({ mode, nodes: 3 });
  const defaults = settings.map(
    ({ name }) => runnableModes[mode].options.find((option) => option.name === name)!.fallback,
  );
  expect(settings.map(({ choices }) => choices[0])).toEqual(defaults);
});

test('another size keeps a story that fits it, and says so if it begins a new one', () => {
  const small = createStory('--mode leaderless --w 1', ['kill n3']);
  const large = createStory('--mode leaderless --nodes 5 --w 1', ['kill n3']);
  expect(withSetting(small, 'nodes', '5')).toEqual({ story: large, notice: null });
  expect(withSetting(large, 'nodes', '3')).toEqual({ story: small, notice: null });
  expect(
    withSetting(createStory('--mode leaderless --nodes 5 --w 4 --r 1', ['kill n5']), 'nodes', '3'),
  ).toEqual({
    story: createStory('--mode leaderless --r 1'),
    notice: expect.stringContaining('Back button'),
  });
});

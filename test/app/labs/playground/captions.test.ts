import { expect, test } from 'vitest';
import { listLinkActions, listNodeActions } from '../../../../src/app/labs/playground/actions.ts';
import { examples, findFirstVariedStep, varyExample } from '../../../../src/app/labs/playground/examples.ts';
import { listNextSteps } from '../../../../src/app/labs/playground/next-steps.ts';
import { Player } from '../../../../src/app/labs/playground/player.ts';
import { playModes } from '../../../../src/app/labs/playground/setup.ts';
import { createStory } from '../../../../src/app/labs/playground/story.ts';
import { describeCluster, describeOutcome } from '../../../../src/app/labs/playground/summary.ts';

/** The caption of the last step, and the buttons below it. */
function readEnd(up: string, lines: readonly string[]) {
  const { sentences, recording } = new Player(createStory(up, lines));
  return [sentences.at(-1), ...listNextSteps(recording).map(({ label }) => `[${label}]`)].join(' ');
}

/** Chooses each entry of the menus of n1, of n2 and of their link. Then it chooses each entry that the choice has added. */
function readMenus(up: string) {
  const listEntries = (lines: readonly string[]) => {
    const { recording } = new Player(createStory(up, lines));
    const end = recording.frames.at(-1)!;
    const ofNodes = ['n1', 'n2'].flatMap((id) => listNodeActions(recording, end, id));
    return [...ofNodes, ...listLinkActions(end, 'n1', 'n2')];
  };
  const first = listEntries(['put a fig']);
  const known = new Set(first.map(({ label }) => label));
  const captions = [];
  for (const { line } of first) {
    captions.push(`${line}: ${readEnd(up, ['put a fig', line])}`);
    for (const next of listEntries(['put a fig', line])) {
      if (known.has(next.label)) continue;
      known.add(next.label);
      captions.push(`  ${next.label}: ${readEnd(up, ['put a fig', line, next.line])}`);
    }
  }
  return captions;
}

test('each entry of each menu has its caption, in each mode', async () => {
  const captions = playModes.flatMap((mode) => [`# ${mode}`, ...readMenus(`--mode ${mode}`), '']);
  await expect(captions.join('\n')).toMatchFileSnapshot('menu-captions.txt');
});

test('the captions of the examples say why, and each "Now try" ends with what has happened in it', async () => {
  const lines = [];
  for (const example of examples) {
    const [original, varied] = [new Player(example.story), new Player(varyExample(example))];
    const status = describeCluster(example.story.setup, original.recording.frames.at(-1)!);
    const firstStep = findFirstVariedStep(example);
    lines.push(`# ${example.name}`, ...original.sentences, `status: ${status}`);
    lines.push(`## ${example.nowTry.label}`, ...varied.sentences.slice(firstStep));
    lines.push(`outcome: ${describeOutcome(varied.recording, firstStep)}`, '');
  }
  await expect(lines.join('\n')).toMatchFileSnapshot('example-captions.txt');
});

test('a caption names the most important effect of its step', () => {
  const concurrent = ['isolate n2', 'put a fig --at n1', 'put a kiwi --at n2', 'heal'];
  const ends = [
    readEnd('--failover quorum', ['kill n1']),
    readEnd('--failover naive', ['isolate n1']),
    readEnd('--failover quorum', ['isolate n2', 'promote n2 --force']),
    readEnd('--sync majority', ['put a fig']),
    readEnd('', ['isolate n1', 'put a fig', 'failover']),
    readEnd('', ['kill n2', 'isolate n3']),
    readEnd('--mode multi-leader --conflict record', concurrent),
    readEnd('--mode multi-leader', ['skew n1 --offset 45m', 'put a fig --at n1', 'put a kiwi --at n2']),
    readEnd('--mode leaderless --w 1 --r 1', ['kill n3', 'put a fig', 'start n3', 'put a kiwi --at n3']),
    readEnd('--mode leaderless --w 1 --r 1', [
      'put a fig',
      'kill n1',
      'put a kiwi',
      'kill n2',
      'start n1',
      'start n2',
    ]),
  ];
  expect(ends.join('\n')).toMatchInlineSnapshot(`
    "n1 crashes, and after a timeout a majority elects n2.
    n1 is cut off, and after a timeout n2 takes over without a vote: a split brain. [Reconnect n1]
    n2 becomes the leader without catching up first, and it steps down again, because it reaches no majority. [Reconnect n2]
    n1 acknowledges "fig" once a majority has it.
    n2 becomes the leader, and n1 still acts as a leader too: a split brain, so the acknowledged "fig" is lost. [Reconnect n1]
    n3 is cut off.
    n2 is reconnected, and the concurrent writes "fig" and "kiwi" are kept for the client to merge.
    n2 acknowledges "kiwi", and it replaces "fig" only because n2 has seen that write: a hybrid clock ignores one that is over a minute ahead.
    n3 acknowledges "kiwi", and "fig" and "kiwi" are kept as siblings, because no write knew the other.
    n2 restarts."
  `);
  expect(readEnd('', ['put a שלום'])).toContain('"\u2068שלום\u2069"');
});

test('a step that is refused, or leaves the cluster stuck, says why and offers the next one', () => {
  const ends = [
    readEnd('', ['kill n1', 'put a fig --at n2']),
    readEnd('', ['isolate n3', 'put a fig', 'kill n1', 'promote n3']),
    readEnd('--sync all', ['kill n2']),
    readEnd('--sync 1', ['isolate n1', 'put a fig']),
    readEnd('--failover quorum', ['kill n2', 'kill n1']),
    readEnd('--failover naive --fencing off', ['isolate n1', 'heal']),
    readEnd('--mode leaderless', ['isolate n1', 'get a --at n1']),
    readEnd('--mode leaderless --w 1 --r 3', ['kill n3', 'put a fig --at n1']),
    readEnd('--mode multi-leader --nodes 2', ['kill n1', 'kill n2']),
  ];
  expect(ends.join('\n')).toMatchInlineSnapshot(`
    "n2 refuses the write, because it is a follower, and hears from no leader. [Promote a follower] [Start n1]
    The promotion is refused: node n3 is behind n2. [Promote a follower] [Reconnect n3] [Start n1]
    n2 crashes, and synchronous writes are now blocked. [Start n2]
    n1 cannot acknowledge "fig", because too few followers confirm it: the outcome is unknown. [Promote a follower] [Reconnect n1]
    n1 crashes, and no node gets the majority that a new leader needs. [Start n1] [Start n2]
    n1 is reconnected, and the split brain stays: without fencing, nothing stops it. [Replay with fencing]
    n1 refuses the read, because it cannot reach r = 2 replicas. [Reconnect n1]
    n1 refuses the write, because it must first read the key from r = 3 replicas, and cannot reach them. [Start n3]
    n2 crashes, and no node is left to answer. [Start n1] [Start n2]"
  `);
});

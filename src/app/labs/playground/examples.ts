import { formatSetup, parseSetup } from './setup.ts';
import { createStory, type Story } from './story.ts';

/** A story that the page offers on a card. `#example=NAME` opens it. */
export interface Example {
  readonly name: string;
  /** The card has the chapter's term for the subject, and the question that the story answers. */
  readonly topic: string;
  readonly question: string;
  /** The answer. The page shows it when the story has ended. */
  readonly lesson: string;
  readonly nowTry: Variation;
  /** The stop of the tour whose situation it shows. The site links from that stop to it. */
  readonly lab?: string;
  readonly story: Story;
}

/** The story of an example with other settings, more commands, or both. `#example=NAME&try` opens it. */
export interface Variation {
  /** It follows "Now try" on a button. */
  readonly label: string;
  /** Arguments of `up`. */
  readonly up?: string;
  readonly lines?: readonly string[];
  /** The rule that it shows. The page adds the outcome, which `describeOutcome` computes. */
  readonly rule: string;
}

export function varyExample({ story, nowTry: { up = '', lines = [] } }: Example): Story {
  const more = lines.map((line) => ({ line, afterMs: null }));
  return { setup: parseSetup(`${formatSetup(story.setup)} ${up}`), steps: [...story.steps, ...more] };
}

/** The first step of a variation that the visitor has not just seen in its example. */
export function findFirstVariedStep({ story, nowTry }: Example): number {
  return nowTry.up === undefined ? story.steps.length : 0;
}

/** In the order of the chapter. */
export const examples: readonly Example[] = [
  {
    name: 'replication',
    topic: 'Leader and followers',
    question: 'Why does a follower return old data?',
    lesson:
      'The leader does not wait for its followers. One that is cut off returns old data, until it catches up.',
    nowTry: {
      label: 'synchronous followers',
      up: '--sync all',
      rule: 'A synchronous leader waits for its followers, so during a cut it can acknowledge nothing.',
    },
    lab: 'leader-follower',
    story: createStory('', ['put city Oslo', 'isolate n1', 'put city Lima', 'get city --at n2', 'heal']),
  },
  {
    name: 'lost-write',
    topic: 'Failover',
    question: 'Can a failover lose an acknowledged write?',
    lesson:
      'n1 acknowledged "lamp" before any follower had it. So the new leader never got it, and the write is lost.',
    nowTry: {
      label: '1 synchronous follower',
      up: '--sync 1',
      rule: 'n1 acknowledges only what a follower has too, so such a write survives if that follower takes over.',
    },
    lab: 'failover-lost-writes',
    story: createStory('', [
      'put order book',
      'isolate n1',
      'put order lamp',
      'kill n1',
      'promote n2',
      'get order',
      'heal',
      'start n1',
    ]),
  },
  {
    name: 'split-brain',
    topic: 'Split brain',
    question: 'What if two nodes both act as the leader?',
    lesson:
      "n1 was cut off, and did not know that it had been replaced. So two leaders sold the same seat, and only Bob's write can survive.",
    nowTry: {
      label: 'reconnecting n1',
      lines: ['heal'],
      rule: 'An old leader that hears of a newer one steps down, and discards what it accepted meanwhile.',
    },
    lab: 'split-brain',
    story: createStory('', [
      'put seat free',
      'isolate n1',
      'failover',
      'put seat Alice --at n1',
      'put seat Bob --at n2',
    ]),
  },
  {
    name: 'read-your-writes',
    topic: 'Read your writes',
    question: "Why can't I see my own write?",
    lesson: 'The client wrote "new" at the leader, and then read "old" from a follower that lags behind.',
    nowTry: {
      label: 'reading at the leader',
      lines: ['get profile --at n1'],
      rule: 'To read your own writes, read what you have changed from the leader.',
    },
    lab: 'read-your-writes',
    story: createStory('', ['put profile old', 'cut n1:n3', 'put profile new', 'get profile --at n3']),
  },
  {
    name: 'last-write-wins',
    topic: 'Last write wins',
    question: 'Two leaders write at once. Who wins?',
    lesson:
      'Both writes were acknowledged, but last-write-wins keeps only the later timestamp, and silently discards "milk".',
    nowTry: {
      label: 'merging the writes',
      up: '--conflict merge',
      rule: 'A merge keeps both writes, so the application must make sense of the result.',
    },
    story: createStory('--mode multi-leader', [
      'isolate n2',
      'put drink milk --at n1',
      'put drink tea --at n2',
      'heal',
      'get drink --at n1',
    ]),
  },
  {
    name: 'clock-skew',
    topic: 'Clock skew',
    question: 'Can an older write beat a newer one?',
    lesson:
      '"Final" came later, but the wrong clock of n1 gave "Draft" the later timestamp, so "Final" is lost.',
    nowTry: {
      label: 'a hybrid clock',
      up: '--conflict lww-hlc --max-skew 1h',
      rule: 'A hybrid clock gives each write a later timestamp than all writes that its node has seen.',
    },
    lab: 'convergence-lww',
    story: createStory('--mode multi-leader --nodes 2 --conflict lww-wall', [
      'skew n1 --offset 45m',
      'put title Draft --at n1',
      'put title Final --at n2',
      'get title --at n2',
    ]),
  },
  {
    name: 'read-repair',
    topic: 'Read repair',
    question: 'Without a leader, how does a node catch up?',
    lesson:
      'n3 missed a write while it was down, so its first read was stale. But that read also fetched the newer value: read repair.',
    nowTry: {
      label: 'no read repair',
      up: '--read-repair off',
      rule: 'Without read repair, nothing brings n3 the write that it missed.',
    },
    lab: 'read-repair',
    story: createStory('--mode leaderless --r 1', [
      'put color light --at n1',
      'kill n3',
      'put color dark --at n1',
      'start n3',
      'get color --at n3',
      'get color --at n3',
    ]),
  },
  {
    name: 'quorums',
    topic: 'Quorums',
    question: 'Why must w + r be greater than n?',
    lesson:
      'With w = 1 and r = 1 of 3 replicas, a read need not ask any replica that has the write, so it can be stale.',
    nowTry: {
      label: 'w = 2 and r = 2',
      up: '--w 2 --r 2',
      lines: ['get price --at n2'],
      rule: 'With w + r > n, each read overlaps each write. A node that cannot reach a quorum refuses.',
    },
    lab: 'quorums',
    story: createStory('--mode leaderless --w 1 --r 1 --read-repair off', [
      'put price 10 --at n1',
      'isolate n3',
      'put price 12 --at n1',
      'get price --at n3',
    ]),
  },
  {
    name: 'siblings',
    topic: 'Concurrent writes',
    question: 'What if neither write knew the other?',
    lesson:
      'Neither write knew the other, so neither may replace the other. The replicas keep both as siblings, for the client to merge.',
    nowTry: {
      label: 'merging the siblings',
      lines: ['put cart milk+eggs --at n2'],
      rule: 'A write that has read both siblings happens after them, so it replaces them.',
    },
    lab: 'happens-before',
    story: createStory('--mode leaderless --w 1 --r 1', [
      'isolate n3',
      'put cart milk --at n1',
      'put cart eggs --at n3',
      'heal',
      'get cart --at n2 --r all',
    ]),
  },
];

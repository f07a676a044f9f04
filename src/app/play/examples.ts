import { createStory, type Story } from './story.ts';

/** A story that the page offers. `#example=NAME` opens it. */
export interface Example {
  readonly name: string;
  readonly title: string;
  /** Its point, and what to try next. The page shows it when the story has ended. */
  readonly lesson: string;
  /** The stop of the tour whose situation it shows. The site links from that stop to it. */
  readonly lab?: string;
  readonly story: Story;
}

export const examples: readonly Example[] = [
  {
    name: 'replication',
    title: 'A follower catches up',
    lesson:
      'A follower that is cut off serves old data, and catches up when the cut ends. Now write again, and drop a copy on its way.',
    lab: 'leader-follower',
    story: createStory('', ['put city Oslo', 'isolate n1', 'put city Lima', 'get city --at n2', 'heal']),
  },
  {
    name: 'lost-write',
    title: 'A failover loses a write',
    lesson:
      'n1 acknowledged "lamp" before a follower had it, so the failover lost it. Now try 1 synchronous follower.',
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
    title: 'Split brain: two leaders sell one seat',
    lesson:
      "Two leaders have sold the same seat, and only Bob's write can survive. Now reconnect n1: it hears of the newer epoch, and steps down.",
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
    title: 'A read misses your own write',
    lesson: 'The client wrote "new", and then read "old" from a lagging follower. Now read at the leader.',
    lab: 'read-your-writes',
    story: createStory('', ['put profile old', 'cut n1:n3', 'put profile new', 'get profile --at n3']),
  },
  {
    name: 'last-write-wins',
    title: 'The last write wins, and the milk is lost',
    lesson:
      'Both writes were acknowledged, but last-write-wins silently discards one. Now try the conflict rule merge.',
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
    title: 'A wrong clock lets the older write win',
    lesson:
      '"Final" came later, but the wrong clock of n1 gave "Draft" the later timestamp. Now try the conflict rule lww-hlc.',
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
    title: 'A stale read, and read repair',
    lesson:
      'The first read was stale, but it also fetched the newer value: read repair. Now turn read repair off.',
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
    title: 'Quorums that do not overlap',
    lesson:
      'With w + r ≤ n, a read can miss all replicas that have a write. Now set w and r to 2: n3 refuses the read.',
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
    title: 'Concurrent writes become siblings',
    lesson:
      'Neither write knew the other, so the replicas keep both as siblings. Now write again, to replace them.',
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

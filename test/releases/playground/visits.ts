/**
 * What a visitor does in the playground of a release, to make it write a link. Together, the visits have each mode, size,
 * setting and form of a command. Add one for each that a release adds.
 */
export interface Visit {
  /** The part of the address after `#` at which the visit begins. It has no version, so the page keeps its timing. */
  readonly opens: string;
  /**
   * The page writes its link after each command. `n1 > Kill` presses the buttons whose names begin so. It begins at the
   * end of the story, but a first `Step` goes back to the first message of the story.
   */
  readonly clicks: readonly string[];
}

function visit(up: string, steps: readonly string[], ...clicks: readonly string[]): Visit {
  const opens = new URLSearchParams([['up', up], ...steps.map((step): [string, string] => ['do', step])]);
  return { opens: opens.toString(), clicks };
}

const link = 'Link between n1 and n2';
const concurrentWrites = ['isolate n2', 'put k a --at n1', 'put k b --at n2', 'heal'];

export const visits: readonly Visit[] = [
  // Each entry of the menus.
  visit(
    '',
    [],
    'n1 > Write',
    'n1 > Isolate',
    'n1 > Write',
    'n1 > Kill',
    'n2 > Promote',
    'n1 > Start',
    'n1 > Reconnect',
    'n1 > Read',
  ),
  visit(
    '',
    [],
    `${link} > Slow down`,
    'n1 > Write',
    `${link} > Cut`,
    'n1 > Write',
    'n2 > Promote by force',
    `${link} > Speed up`,
    'n3 > Isolate',
    `${link} > Heal all`,
  ),
  visit(
    '--mode multi-leader --conflict lww-wall',
    [],
    'n1 > Set its clock',
    'n1 > Write',
    'n2 > Write',
    'n1 > Correct its clock',
    'n3 > Read',
  ),
  visit('--mode leaderless', ['cut n1:n2', 'cut n2:n1', 'put k a --at n1'], `${link} > Heal`, 'n2 > Read'),

  // Each setting, and the commands that only a link, an example or a task gives.
  visit('--sync 1 --election-timeout 1h', ['put k a', 'kill n1', 'failover', 'get k'], 'n3 > Read'),
  visit(
    '--nodes 5 --sync majority --failover quorum',
    ['put k a', 'isolate n1', 'put k b --at n1', 'heal'],
    'n1 > Read',
  ),
  visit('--nodes 2 --sync all', ['put Key_1 Value-1', 'kill n2', 'put Key_1 0'], 'n1 > Read'),
  visit(
    '--nodes 2 --failover naive --fencing off',
    ['isolate n1', 'put k a --at n1', 'put k b --at n2'],
    'n1 > Read',
  ),
  visit('--mode multi-leader --nodes 2', concurrentWrites, 'n1 > Read'),
  visit('--mode multi-leader --conflict merge', concurrentWrites, 'n1 > Read'),
  visit('--mode multi-leader --nodes 5 --conflict record', concurrentWrites, 'n1 > Read'),
  visit('--mode leaderless --nodes 2 --w 1 --r 2', concurrentWrites, 'n1 > Read'),
  visit(
    '--mode leaderless --w 2 --r 1 --read-repair off',
    ['put k a --w all', 'kill n3', 'put k b --w 1', 'start n3', 'get k --r all'],
    'n3 > Read',
  ),
  visit('--mode leaderless --w 3 --r 3', ['put k a', 'kill n3', 'get k --at n2 --r 2'], 'n1 > Read'),
  visit('--mode leaderless --nodes 5 --w 4 --r 5', ['put k a', 'kill n5', 'put k b'], 'n1 > Read'),
  visit('--mode leaderless --nodes 5 --w 5 --r 4', ['put k a', 'kill n5', 'put k b'], 'n1 > Read'),

  // What a visitor types: values with spaces and quotes, a title and a note.
  visit(
    '',
    ["put color 'dark red'", String.raw`put color 'Ann'\''s'`, "put color 'ö 1%+&#~'", 'kill n3'],
    'n2 > Read',
  ),
  {
    opens: new URLSearchParams({
      up: '',
      title: 'Too soon? 早い',
      note: 'Line 1 & 2.\n<b>100%</b> ~ #1',
      do: 'put k a',
    }).toString(),
    clicks: ['n3 > Read'],
  },
  visit('--mode multi-leader --conflict lww-wall --max-skew 1h', concurrentWrites, 'n1 > Read'),

  // Timed commands and dropped messages, in each mode.
  visit('', ['put k a', '12~kill n1', 'promote n2'], 'n2 > Read'),
  visit('', ['put k a'], 'Step > n3 > Read'),
  visit('', ['put k a'], 'Step > Message "a" from n1 to n3 > Drop', 'n3 > Read'),
  visit('--mode multi-leader', ['put k a --at n1', '0~put k b --at n2'], 'n3 > Read'),
  visit('--mode multi-leader', ['put k a --at n1'], 'Step > Message > Drop', 'n2 > Read'),
  visit('--mode leaderless', ['put k a --at n1', '5~put k b --at n3'], 'n2 > Read'),
  visit('--mode leaderless --r 1', ['put k a --at n1'], 'Step > Message > Drop', 'n2 > Read'),
];

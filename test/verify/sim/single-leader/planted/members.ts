import type { Planted } from '../../planted/planted.ts';
import { electing } from './conditions.ts';

const candidate = 'replication/single-leader/replica/candidacy.ts';
const peers = 'replication/single-leader/replica/peers.ts';
const memberChange = 'replication/single-leader/replica/member-change.ts';
const leader = 'replication/single-leader/replica/leader.ts';

/** Bugs in which members and disks count, and in how they change. */
export const memberBugs: readonly Planted[] = [
  {
    bug: 'a wiped disk votes',
    edits: [[candidate, 'if (this.#core.counts(disk)) campaign', 'campaign']],
    caughtBy: ['an elected leader has the votes of a majority of the voting disks'],
    options: electing({}, 'wipe', 'isolate'),
  },
  {
    bug: 'the acknowledgements of a disk count before it is a voter',
    edits: [[peers, '.filter(({ disk }) => this.#core.counts(disk))', '']],
    caughtBy: ['ok is sent only when the acknowledgement rule holds'],
    options: electing({ lease: 'off' }, 'wipe', 'isolate'),
  },
  {
    bug: 'a disk is replaced in one step',
    edits: [
      [
        memberChange,
        'membership: withoutVoter(membership, node) }',
        'membership: withVoters(membership, [disk]) }',
      ],
    ],
    caughtBy: ['an entry adds or removes at most one member or voting disk'],
    options: electing({}, 'wipe'),
  },
  {
    bug: 'a leader changes members again before a majority has the last change',
    edits: [[leader, 'this.quorum.isEstablished ? findMemberChange', 'true ? findMemberChange']],
    caughtBy: ['members change only when a majority has the epoch and the change before'],
    options: electing({}, 'add-node', 'remove-node', 'isolate'),
  },
  {
    bug: 'a new disk never becomes a voter',
    edits: [[memberChange, 'if (!hasCaughtUp(core, peer))', 'if (!isJoining || !hasCaughtUp(core, peer))']],
    caughtBy: ['after the heal the cluster becomes whole and stays so'],
    options: electing({}, 'wipe', 'reset', 'link', 'cut', 'pause'),
  },
];

import type { Planted } from '../../planted/planted.ts';
import { distant, electing } from './conditions.ts';

const roles = 'replication/single-leader/replica/roles.ts';
const voter = 'replication/single-leader/replica/voter.ts';
const localCore = 'replication/store/local-core.ts';
const fencing = 'replication/single-leader/replica/fencing.ts';
const candidate = 'replication/single-leader/replica/candidacy.ts';
const replica = 'replication/single-leader/replica/replica.ts';
const leader = 'replication/single-leader/replica/leader.ts';
const lossPromise = 'replication/single-leader/loss-promise.ts';

const deafLeader = { ...electing({}, 'reset'), faultsMs: 1000, lastCut: 'to' };

/** Bugs of candidates and voters. */
export const electionBugs: readonly Planted[] = [
  {
    bug: 'a node votes twice: for a lower ballot after a higher one',
    edits: [[voter, 'order < 0 || ', '']],
    caughtBy: ['a node votes for no ballot below an earlier one'],
    options: { ...electing({}, 'kill', 'isolate'), ...distant },
  },
  {
    bug: 'a vote is granted and not stored',
    edits: [[voter, 'roles.vote(ballot, ', 'roles.resign(']],
    caughtBy: ['a vote is on disk before it is sent'],
    options: electing({}, 'kill'),
  },
  {
    bug: 'a restart forgets the vote',
    edits: [
      [
        localCore,
        'vote(epoch) {',
        'vote(epoch) { if (epoch === null) return write({ ...read(), voted: zeroEpoch });',
      ],
      [
        roles,
        'const newest = store.log.last().epoch;',
        'const newest = store.log.last().epoch; store.local.vote(null);',
      ],
    ],
    caughtBy: ['a vote never falls on a disk'],
    options: { ...electing({}, 'kill', 'promote'), ...distant },
  },
  {
    bug: 'a follower ignores the epoch that it has voted for',
    edits: [
      [fencing, 'compareEpochs(message.epoch, voted) < 0', 'compareEpochs(message.epoch, promised) < 0'],
    ],
    caughtBy: ['a node leads and follows no epoch below its vote'],
    options: { ...electing({}, 'pause', 'isolate'), ...distant },
  },
  {
    bug: "a voter does not compare the candidate's log with its own",
    edits: [[voter, 'comparePositions(candidateLast, core.store.log.last()) >= 0', 'true']],
    caughtBy: ['no acknowledged write is lost where the settings promise that'],
    options: electing({}, 'isolate', 'kill'),
  },
  {
    bug: 'a candidate takes the answers to its poll for votes',
    edits: [
      [candidate, 'this.#begin({ ...campaign, asks: true });', 'this.#win(campaign, this.#core.voted);'],
    ],
    caughtBy: ['an elected leader has the votes of a majority of the voting disks'],
    options: electing({}, 'kill'),
  },
  {
    bug: 'a follower takes over although failover is manual',
    edits: [
      [
        candidate,
        'const { settings, now, leaderHeardAtMs: heardAtMs, promised } = this.#core;',
        "const { now, leaderHeardAtMs: heardAtMs, promised } = this.#core, settings = { failover: 'naive' };",
      ],
      [candidate, ' || settings.failover !== campaign.by', ''],
    ],
    caughtBy: ['under manual failover no node takes over by itself'],
    options: electing({ failover: 'manual' }, 'isolate'),
  },
  {
    bug: 'a follower that misses its leader never stands for election',
    edits: [[replica, 'this.#candidate.stand();', ';']],
    caughtBy: ['after the heal the cluster becomes whole and stays so'],
    options: electing({}, 'isolate'),
  },
  {
    bug: 'a leader that hears no follower goes on sending heartbeats',
    edits: [[leader, 'this.quorum.isLost', 'false']],
    caughtBy: ['a majority replaces a leader that is cut off in one direction'],
    options: deafLeader,
  },
  {
    bug: 'copies of an older epoch count before a majority has the new epoch',
    edits: [[leader, "this.quorum.isEstablished || settings.sync.kind === 'none'", 'true']],
    caughtBy: ['ok is sent only when the acknowledgement rule holds'],
    options: {
      ...electing({ lease: 'off' }, 'kill', 'isolate'),
      ...distant,
      nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
    },
  },
  {
    bug: 'the promise table counts one copy too many',
    edits: [[lossPromise, 'copies + choosers <= memberCount', 'copies + choosers < memberCount']],
    caughtBy: ['no acknowledged write is lost where the settings promise that'],
    options: electing({ sync: 'none' }, 'isolate'),
  },
  {
    bug: 'the catch `older` lets the older leader go on',
    edits: [[fencing, "settings.catch === 'older' &&", 'false &&']],
    caughtBy: ['no ok to a write received after a higher epoch was known'],
    options: electing({ sync: 'none', failover: 'naive', fencing: 'off', catch: 'older' }, 'isolate'),
  },
];

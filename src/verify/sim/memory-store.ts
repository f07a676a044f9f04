/**
 * The store of a simulated node. It passes the same tests as the SQLite store of a real node, but lives in memory, and
 * can fail on command.
 *
 * A real node has two files: node.db with its votes and promises, and data.db with its log and keys. Each turn (one
 * batch of inputs) commits node.db first. So `failNextCommit('between')` leaves a promise on disk without the entries
 * of that turn.
 */
import { assert } from '../../lib/assert.ts';
import type { DiskId } from '../../replication/node-id.ts';
import type { Epoch } from '../../replication/log/position.ts';
import type { TurnLog } from '../../replication/store/log-core.ts';
import { newTurn, type TurnState } from '../../replication/store/store-medium.ts';
import type { HostStore } from '../../replication/store/store.ts';
import { memoryData, type DataCopy, type SimulatedLogKind } from './memory-data.ts';
import { journalOf, type Journal, injectedFailures } from './memory-journal.ts';
import { memoryNode, type NodeCopy } from './memory-node.ts';
import type { Copied } from './memory-tables.ts';

/**
 * The moment at which a commit fails. `before`: nothing is on disk yet. `between`: node.db is on disk, and data.db is
 * not. `unknown`: everything is on disk, but the host gets an error.
 */
export type CommitFailure = 'before' | 'between' | 'unknown';

/** The contents of a disk between two turns, including promises and discarded entries, but without the disk's id. */
export interface DiskCopy {
  readonly node: NodeCopy;
  readonly data: DataCopy;
}

/** One disk, and the process that has it open. */
export interface MemoryStore extends HostStore, Copied<DiskCopy> {
  /** Called when the process has ended. Its uncommitted changes are lost. Until `reopen`, the disk can only be read. */
  crash(): void;
  /** The next process opens the disk, and the number of boots grows by one. */
  reopen(): void;
  /** Makes the next commit fail that has something to write. */
  failNextCommit(how: CommitFailure): void;
  /** Makes the next write to data.db fail within its turn, as if the disk were full. */
  failNextWrite(): void;
  /** Makes every write fail and call `refused`. Null ends this. */
  setFull(refused: (() => void) | null): void;
  /** True if the last turn that was committed wrote something. */
  wrote(): boolean;
  /**
   * True: later commits to data.db are not fsynced, so a power failure can undo them. Earlier ones are safe in any
   * case.
   */
  setForgetting(forgets: boolean): void;
  /** The number of commits that a power failure can undo. */
  unsynced(): number;
  /** Undoes the newest `commits` of them, and gives the disk the id `as`. May be called only after `crash`. */
  loseUnsynced(commits: number, as: DiskId): void;
}

/**
 * Creates an empty disk at its first boot. The store is deterministic, and the time for a turn depends only on its
 * changes.
 */
export function createMemoryStore(disk: DiskId, logKind: SimulatedLogKind = 'logical'): MemoryStore {
  const turn = newTurn();
  const nodeFile = journalOf(turn);
  const dataFile = journalOf(turn);
  const keepPromise = (epoch: Epoch): void => node.keepPromise(epoch);
  const data = memoryData(dataFile, turn, keepPromise, logKind);
  const files = filesOf(nodeFile, dataFile);
  const node = memoryNode(nodeFile, disk, () => data.log.last().epoch);
  const status: StoreStatus = { alive: true, needsRecovery: false };
  const dropTurn = (): void => {
    turn.open = false;
    turn.unlogged = 0;
    nodeFile.rollback();
    data.rollback();
  };
  const crash = (): void => {
    dropTurn();
    status.alive = false;
    files.failNext(null);
  };
  return {
    local: node.local,
    log: data.log,
    state: data.state,
    snapshots: data.snapshots,
    versions: data.versions,
    ...turnsOf(status, turn, { log: data.log, files, dropTurn }),
    checkpoint() {
      throw new Error('a simulated disk has no file');
    },
    close: crash,
    abandon: crash,
    crash,
    reopen() {
      assert(!status.alive, 'a disk is opened by one process at a time');
      node.countBoot();
      status.alive = true;
      status.needsRecovery = false;
    },
    failNextCommit: files.failNext,
    failNextWrite: dataFile.failNextWrite,
    setFull: files.setFull,
    wrote: files.wrote,
    setForgetting: dataFile.remember,
    unsynced: dataFile.remembered,
    loseUnsynced(commits, as) {
      assert(!status.alive, 'a disk forgets when its machine dies', { commits });
      data.lose(commits);
      node.rename(as);
    },
    copy() {
      assert(!turn.open, 'a disk is copied between turns');
      return { node: node.copy(), data: data.copy() };
    },
    load(copy) {
      assert(!turn.open && data.log.last().index === 0, 'a copy comes back on an empty disk');
      node.load(copy.node);
      data.load(copy.data);
    },
  };
}

interface StoreStatus {
  /** True while a process has the disk open. */
  alive: boolean;
  /** True from a failed turn until the host has recovered from it. */
  needsRecovery: boolean;
}

interface TurnParts {
  readonly log: TurnLog;
  readonly files: Files;
  dropTurn(): void;
}

type Turns = Pick<MemoryStore, 'begin' | 'commit' | 'rollback' | 'recover'>;

function turnsOf(status: StoreStatus, turn: TurnState, { log, files, dropTurn }: TurnParts): Turns {
  return {
    begin() {
      assert(
        status.alive && !turn.open && !status.needsRecovery,
        'a turn begins after the one before has ended or was recovered from',
      );
      log.startTurn();
      turn.open = true;
    },
    commit() {
      assert(turn.open, 'a turn is committed once');
      assert(turn.unlogged === 0, 'what a turn wrote is in the log');
      const entries = log.fresh();
      status.needsRecovery = true;
      try {
        files.commit();
        status.needsRecovery = false;
        return entries;
      } finally {
        dropTurn();
      }
    },
    rollback: dropTurn,
    recover() {
      assert(status.alive, 'a store is used while it is open');
      dropTurn();
      status.needsRecovery = false;
    },
  };
}

interface Files {
  commit(): void;
  failNext(how: CommitFailure | null): void;
  setFull(refused: (() => void) | null): void;
  /** True if the last turn that was committed wrote something. */
  wrote(): boolean;
}

/** Commits node.db first. A commit without changes does not fail, because a real node does not call SQLite for it. */
function filesOf(node: Journal, data: Journal): Files {
  let failure: CommitFailure | null = null;
  let wrote = false;
  const failAt = (moment: CommitFailure): void => {
    if (failure !== moment) return;
    failure = null;
    throw new Error(injectedFailures[moment]);
  };
  return {
    commit() {
      wrote = node.begun || data.begun;
      if (!wrote) return;
      failAt('before');
      node.commit();
      failAt('between');
      data.commit();
      failAt('unknown');
    },
    failNext: (how) => void (failure = how),
    setFull(refused) {
      node.setFull(refused);
      data.setFull(refused);
    },
    wrote: () => wrote,
  };
}

/**
 * The in-memory counterpart of data.db, the SQLite file with a node's log, keys and versions. Only the tables are
 * simulated (the `Medium`). The log, state and snapshots on top of them are the same code as in a real node.
 *
 * `head` is the summary of these tables: the two ends of the log, the applied index, the digest and the number of keys.
 */
import { assert } from '../../lib/assert.ts';
import { logOf, type TurnLog } from '../../replication/store/log-core.ts';
import { readLogFormat } from '../../replication/log/log-kinds.ts';
import type { Epoch } from '../../replication/log/position.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import { snapshotsOf } from '../../replication/store/snapshots-core.ts';
import type { Snapshots } from '../../replication/store/snapshots.ts';
import type { SqlTables } from '../../replication/sql/tables.ts';
import { storeStateOf } from '../../replication/store/state-core.ts';
import type { Head, Medium, TurnState } from '../../replication/store/store-medium.ts';
import type { State } from '../../replication/store/store.ts';
import { versionsOf } from '../../replication/store/versions-core.ts';
import type { Versions } from '../../replication/store/versions.ts';
import { memoryCopies, type TablesCopy } from './memory-copies.ts';
import type { Journal } from './memory-journal.ts';
import { emptyHead, memoryDedupe, memoryKv, memoryLog, type Copied } from './memory-tables.ts';
import { memoryVersions, type VersionsCopy } from './memory-versions.ts';

/** A copy of data.db. */
export interface DataCopy extends TablesCopy {
  readonly head: Head;
  readonly versions: VersionsCopy;
}

export interface MemoryData extends Copied<DataCopy> {
  readonly log: TurnLog;
  readonly state: State;
  readonly snapshots: Snapshots;
  readonly versions: Versions;
  /** Undoes the changes of this turn. */
  rollback(): void;
  /** Undoes the newest commits. */
  lose(commits: number): void;
}

/** A wal log consists of the pages of SQLite, so only real processes can have one. */
export const simulatedLogKinds = ['logical', 'statement', 'trigger'] as const;
export type SimulatedLogKind = (typeof simulatedLogKinds)[number];

export function simulatedLogKindOf(options: ModeOptions): SimulatedLogKind {
  const { kind } = readLogFormat(options, 'n1');
  assert(kind !== 'wal', 'only real processes have a wal log');
  return kind;
}

const noSql = { ok: false, code: 'unsupported', detail: 'a simulated disk has no tables' } as const;

/** Simulated clients write only keys, so all SQL is refused. */
const noTables: SqlTables = {
  execute: () => noSql,
  draft: () => noSql,
  read: () => noSql,
  apply: () => noSql.detail,
  hashTableDefinitions: () => 0,
};

export function memoryData(
  journal: Journal,
  turn: TurnState,
  keepPromise: (epoch: Epoch) => void,
  logKind: SimulatedLogKind,
): MemoryData {
  const head = emptyHead();
  const kv = memoryKv(journal, head);
  const logTable = memoryLog(journal, head);
  const dedupe = memoryDedupe(journal);
  const versions = memoryVersions(journal);
  const tables: Copied<TablesCopy> = {
    copy: () => ({ values: kv.copy(), log: logTable.copy(), clients: dedupe.copy() }),
    load(copy) {
      kv.load(copy.values);
      logTable.load(copy.log);
      dedupe.load(copy.clients);
    },
  };
  const medium: Medium = {
    turn,
    head: () => head,
    write() {
      // The log, the state and the tables all change the head in place, so it is restored as a whole.
      const before: Head = { ...head };
      journal.write(() => void Object.assign(head, before));
    },
    atomically(work) {
      const undoToMark = journal.mark();
      const before: Head = { ...head };
      const done = work();
      if (!done) {
        undoToMark();
        Object.assign(head, before);
      }
      return done;
    },
    logKind,
    kv,
    tables: noTables,
    log: logTable,
    dedupe,
    copies: memoryCopies(journal, tables),
    versions,
    keepPromise,
  };
  const log = logOf(medium);
  return {
    log,
    state: storeStateOf(medium, log),
    snapshots: snapshotsOf(medium, log),
    versions: versionsOf(medium),
    rollback() {
      journal.rollback();
      log.startTurn();
    },
    lose(commits) {
      journal.lose(commits);
      log.startTurn();
    },
    copy: () => ({ ...tables.copy(), head: { ...head }, versions: versions.copy() }),
    load(copy) {
      tables.load(copy);
      versions.load(copy.versions);
      Object.assign(head, copy.head);
      log.startTurn();
    },
  };
}

import { saveDrops } from '../../../cluster/state/drop-files.ts';
import type { TailReader } from '../../../cluster/servers/leader-control.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import { messageOf } from '../../../lib/text.ts';
import { createUnknownTail, type FailoverDrop, type DroppedTail } from '../../../model/dropped-rows.ts';
import type { DiskId, NodeId } from '../../../replication/node-id.ts';
import { findCommonOffset } from '../../../replication/single-leader/servers/lineage.ts';
import { countSyncFollowers } from '../../../replication/single-leader/servers/options.ts';
import { judgeServer } from '../../../replication/single-leader/servers/servers.ts';
import { readLeaderRecord } from './chosen-leader.ts';
import { findServer, type LiveServer, type RoundSnapshot } from './round-snapshot.ts';
import { readConfiguration } from '../../../cluster/supervisor/configuration.ts';
import { isOneOf } from '../../../replication/events/event.ts';

interface SeenLeader extends LiveServer {
  readonly disk: DiskId;
  /** The newest event when it began to lead. */
  readonly since: number;
}

interface Fork {
  readonly old: SeenLeader;
  /** The last offset that both logs have; null if they have none in common. */
  readonly offset: number | null;
  drop: FailoverDrop;
  /** Null once the old leader's log has nothing more to tell. */
  reader: TailReader | null;
  /** The old leader has not run since its log was read. */
  isCurrent: boolean;
}

/** Reads what each failover has dropped from the disk of the old leader, before a rejoin or a reset removes it. */
export class DropLedger {
  readonly #world: OperatorDependencies;
  readonly #reads = new SerialQueue();
  #forks: Fork[] = [];
  #leader: SeenLeader | null = null;
  /** The node that gets the whole log in a switchover. */
  #heir: NodeId | null = null;
  #isRewritten = false;
  #isClosed = false;
  readonly #unsaved = new Map<number, FailoverDrop>();

  constructor(world: OperatorDependencies) {
    this.#world = world;
    world.events.subscribe(({ name, node, fields }) => {
      if (name === 'promote') this.#heir = fields.handover === true ? node : null;
      if (name === 'started')
        for (const fork of this.#forks) if (fork.old.id === node) fork.isCurrent = false;
      if (name === 'down') this.#close();
      if (name === 'reset') [this.#forks, this.#leader, this.#isRewritten] = [[], null, false];
    });
  }

  note(snapshot: RoundSnapshot): void {
    const { events, record } = this.#world;
    const [old, { leader }] = [this.#leader, snapshot];
    if (record.now.attached !== undefined || leader?.id !== readLeaderRecord(this.#world).node) return;
    this.#leader = {
      ...leader,
      disk: leader.node.disk,
      since: old?.id === leader.id ? old.since : events.last,
    };
    this.#noteRewrite(snapshot, leader);
    if (old !== null && old.id !== leader.id && old.control.openTail !== undefined) {
      this.#takeBack(snapshot, leader);
      if (this.#heir !== leader.id || leader.control.steps === undefined) this.#open(snapshot, old, leader);
    }
    for (const fork of this.#forks)
      if (findServer(snapshot, fork.old.id)?.status.leads === false) void this.#read(fork, true);
  }

  /** Brings the files up to date, and returns what the disk has refused. `rejoining`: the node that gives up its log. */
  async settle(rejoining?: NodeId): Promise<readonly FailoverDrop[]> {
    const isReplaced = this.#leader !== null && this.#leader.id !== readLeaderRecord(this.#world).node;
    if (isReplaced) await this.#world.sampler.fresh();
    const forks = this.#forks.filter(({ old }) => old.id === (rejoining ?? old.id));
    await Promise.all(forks.map((fork) => this.#read(fork, rejoining !== undefined)));
    return [...this.#unsaved.values()];
  }

  #open(snapshot: RoundSnapshot, old: SeenLeader, next: LiveServer): void {
    const offset = findFork(snapshot, old, next);
    const reader = offset === null ? null : old.control.openTail!(old.status, offset, next.control);
    const why = reader === null ? `shares no known point with that of ${next.id}` : 'was not read';
    const drop = {
      event: this.#world.events.last,
      from: old.id,
      to: next.id,
      acknowledged: this.#judgeAnswers(snapshot, old, offset ?? 0, reader),
      ...createUnknownTail(`the log of ${old.id} ${why}`),
    };
    const fork = { old, offset, reader, drop, isCurrent: false };
    this.#forks.push(fork);
    this.#save(drop);
    void this.#read(fork, false);
  }

  /** A commit was not acknowledged if too few followers can have had it. */
  #judgeAnswers(
    snapshot: RoundSnapshot,
    old: SeenLeader,
    offset: number,
    reader: TailReader | null,
  ): FailoverDrop['acknowledged'] {
    const ids = this.#world.nodes.map(({ id }) => id);
    const needed = countSyncFollowers(snapshot.options, ids);
    if (needed === 0) return 'yes';
    const holders = ids.filter((id) => {
      const status = findServer(snapshot, id)?.status;
      if (id === old.id || id === snapshot.leader!.id) return false;
      if (status === undefined || (status.source === old.id && status.hearsSource)) return true;
      return judgeServer(snapshot.lineage, snapshot.leader!.status, status) !== 'yes';
    });
    const hasOlderCommits = old.status.ancestors.some((end) => end.offset > offset);
    const hasLostCopy = this.#world.events
      .after(old.since)
      .some(({ name, node }) => node !== old.id && isOneOf(name, 'wiped', 'disk-restored', 'node-removed'));
    const isSure = reader?.waitsForFollowers === true && !hasOlderCommits && !hasLostCopy;
    return isSure && holders.length < needed ? 'no' : 'perhaps';
  }

  #read(fork: Fork, isLast: boolean): Promise<void> {
    return this.#reads.run(async () => {
      const { old, reader, isCurrent } = fork;
      if (isLast) fork.reader = null;
      if (reader === null || isCurrent) return;
      fork.isCurrent = old.node.process === null;
      const tail = await readTail(old, reader);
      const hasNewRule = this.#world.events
        .after(old.since)
        .some(({ name, fields }) => name === 'set' && ('sync' in fields || 'on-sync-lost' in fields));
      const mayNotWait = fork.drop.acknowledged === 'no' && !reader.waitsForFollowers;
      fork.drop = {
        ...fork.drop,
        ...(tail.unknown !== null && tail.count < fork.drop.count ? { unknown: tail.unknown } : tail),
        ...((hasNewRule || mayNotWait) && { acknowledged: 'perhaps' }),
      };
      this.#save(fork.drop);
    });
  }

  /** A later leader can have the log that an earlier failover left behind. */
  #takeBack(snapshot: RoundSnapshot, next: LiveServer): void {
    for (const fork of this.#forks) {
      const { old, offset } = fork;
      if (offset === null || (findFork(snapshot, old, next) ?? 0) <= offset) continue;
      this.#forks = this.#forks.filter((one) => one !== fork);
      const unknown =
        old.id === next.id ? null : `${next.id} took over later, with more of the log of ${old.id}`;
      void this.#reads.run(async () => this.#save({ ...fork.drop, count: 0, rows: [], unknown }));
    }
  }

  /** The next supervisor of kept data does not go on reading. */
  #close(): void {
    for (const { old, drop, reader, isCurrent } of this.#forks) {
      if (reader === null || (isCurrent && readConfiguration(this.#world).options['fencing'] !== 'off'))
        continue;
      this.#save({ ...drop, unknown: `the cluster went down before ${old.id} had rejoined` });
    }
    this.#isClosed = true;
  }

  #noteRewrite({ lineage }: RoundSnapshot, leader: LiveServer): void {
    if (this.#isRewritten || !lineage.some(({ isRewritten }) => isRewritten)) return;
    this.#isRewritten = true;
    const tail = createUnknownTail(
      leader.status.doubt ??
        (leader.control.remembersProgress === true
          ? `a node with a new or restored disk may have voted for ${leader.id}`
          : `${leader.id} leads on with a disk that is new, or may have lost commits at a kill`),
    );
    this.#save({ event: this.#world.events.last, from: null, to: null, acknowledged: 'perhaps', ...tail });
  }

  #save(drop: FailoverDrop): void {
    const { record } = this.#world;
    if (this.#isClosed || record.lost() !== null) return;
    try {
      saveDrops(record.dir, drop.event, [drop]);
      this.#unsaved.delete(drop.event);
    } catch (error) {
      this.#unsaved.set(drop.event, {
        ...drop,
        ...createUnknownTail(`the list was not saved: ${messageOf(error)}`),
      });
    }
  }
}

/** The old leader has probably written more since its last answer, so its log counts as endless. */
function findFork({ lineage }: RoundSnapshot, old: LiveServer, next: LiveServer): number | null {
  const [a, b] = [old.status.branch, next.status.branch];
  if (a === null || b === null) return null;
  return findCommonOffset(lineage, { branch: a, offset: Infinity }, { branch: b, offset: Infinity });
}

async function readTail({ id, node, disk }: SeenLeader, reader: TailReader): Promise<DroppedTail> {
  const tail = await reader
    .read()
    .catch((error: unknown) => createUnknownTail(`the log of ${id} cannot be read: ${messageOf(error)}`));
  return node.disk === disk ? tail : createUnknownTail(`the disk with which ${id} led is gone`);
}

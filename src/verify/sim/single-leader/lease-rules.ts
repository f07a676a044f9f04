/**
 * Checks that a leader replies only while it can be sure that it still leads. It has two ways to be sure:
 * - A lease: a majority has received a heartbeat that was sent within the election timeout.
 * - A read barrier (Raft's ReadIndex): a majority has received a heartbeat that was sent after the read arrived.
 *
 * Example: with a timeout of 600 ms, a leader that acknowledges a write at 1000 ms needs a heartbeat from 400 ms or
 * later. The rules use the true times of the simulator, which no node knows.
 */
import type { DiskId } from '../../../replication/node-id.ts';
import { compareEpochs, formatEpoch } from '../../../replication/log/position.ts';
import type { Message } from '../../../replication/protocol.ts';
import { must } from '../must.ts';
import type { Assumptions } from './assumptions.ts';
import type { DiskConfig } from './disk-configs.ts';
import type { JudgedTurn, WrittenEntry } from './judged-turn.ts';

export class LeaseRules {
  readonly #assumptions: Assumptions;
  readonly #sentAtMs = new Map<Message, number>();
  /** By the disks of sender and receiver: when the newest heartbeat that arrived was sent. */
  readonly #heard = new Map<DiskId, Map<DiskId, number>>();
  readonly #epochStarts: WrittenEntry[] = [];

  constructor(assumptions: Assumptions) {
    this.#assumptions = assumptions;
  }

  check(turn: JudgedTurn): void {
    this.#noteHeartbeats(turn);
    for (const written of turn.written)
      if (written.entry.body.kind === 'epochStart') this.#epochStarts.push(written);

    for (const { isRead, isWrite, level, askedAtMs } of turn.served) {
      const needsLease = isWrite || (level !== 'local' && turn.ledThroughout);
      if (needsLease) this.#checkLease(turn);

      if (!isRead || level !== 'barrier') continue;
      const isConfirmed = turn.configs.some((config) => this.#wasHeardSince(turn, config, askedAtMs));
      must(isConfirmed, 'a barrier read waits until a majority has heard a later heartbeat', {
        node: turn.node.id,
        askedAtMs,
      });
    }
  }

  #checkLease(turn: JudgedTurn): void {
    const { configs, led, nowMs, node } = turn;
    if (!this.#assumptions.hasGoodClocks || !configs.every(asksForLease)) return;
    const facts = () => ({ node: node.id, epoch: formatEpoch(led.at(-1)!) });
    const isRecent = configs.some((config) =>
      this.#wasHeardSince(turn, config, nowMs - config.settings.electionTimeoutMs),
    );
    must(isRecent, 'a lease needs a majority that has heard a heartbeat sent within the timeout', facts);

    // A promotion by an operator does not wait until the old leader's lease has expired.
    const successors = this.#epochStarts.filter(
      ({ entry }) => compareEpochs(entry.at.epoch, led.at(-1)!) > 0,
    );
    const wasPromoted = successors.some(({ origin }) => origin !== 'automatic');
    if (!this.#assumptions.hasOnlyElections || wasPromoted) return;
    must(
      successors.length === 0,
      'a leader with a lease acknowledges nothing after a successor was elected',
      facts,
    );
  }

  /** Whether a majority, with the leader itself, has received a heartbeat that was sent at `sinceMs` or later. */
  #wasHeardSince({ mirror }: JudgedTurn, { counts, majority }: DiskConfig, sinceMs: number): boolean {
    const heard = [...(this.#heard.get(mirror.disk) ?? [])];
    const followers = heard.filter(([disk, sentAtMs]) => counts(disk) && sentAtMs >= sinceMs);
    return 1 + followers.length >= majority;
  }

  #noteHeartbeats({ inputs, effects, mirror, nowMs }: JudgedTurn): void {
    for (const effect of effects)
      if (effect.type === 'send' && effect.message.class === 'heartbeat')
        this.#sentAtMs.set(effect.message, nowMs);

    for (const input of inputs) {
      if (input.type !== 'message' || input.message.class !== 'heartbeat') continue;
      const heard = this.#heard.get(input.disk) ?? new Map<DiskId, number>();
      heard.set(mirror.disk, Math.max(heard.get(mirror.disk) ?? 0, this.#sentAtMs.get(input.message)!));
      this.#heard.set(input.disk, heard);
    }
  }
}

function asksForLease({ settings: { lease, failover } }: DiskConfig): boolean {
  return lease === 'on' || (lease === 'auto' && failover === 'quorum');
}

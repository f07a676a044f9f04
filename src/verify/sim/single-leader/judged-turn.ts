/**
 * Works out what one turn of a single-leader node did, from its disk and its replies: which settings applied, which
 * epochs it began, which entries it cut, and which requests it served. Most rules take this summary instead of the raw
 * turn.
 */
import { isWriteEntry, type Entry } from '../../../replication/log/entry.ts';
import { formatEpoch, type Epoch } from '../../../replication/log/position.ts';
import { isWrite, type Request, type RequestId } from '../../../replication/requests/request.ts';
import type { SingleLeaderSettings } from '../../../replication/single-leader/settings.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import type { Turn } from '../turn.ts';
import type { DiskConfig, DiskConfigs } from './disk-configs.ts';
import type { Ghost } from './ghost.ts';
import type { Mirror } from './mirror.ts';

/** A turn, with the facts that several rules need. */
export interface JudgedTurn extends Turn<SingleLeaderStatus> {
  readonly nowMs: number;
  /** The disk of the node, after the turn. */
  readonly mirror: Mirror;
  /** The configs that were in force during the turn. The order of steps within a turn is not known here. */
  readonly configs: readonly DiskConfig[];
  /** The epochs that the node led before or after the turn. */
  readonly led: readonly Epoch[];
  /** True if the node was a leader both before and after the turn. */
  readonly ledThroughout: boolean;
  /** The epoch starts and config entries that the node wrote as a leader. */
  readonly written: readonly WrittenEntry[];
  /** The entries that a rewind or a snapshot took out of the log, the newest first. */
  readonly cut: readonly Entry[];
  readonly served: readonly ServedRequest[];
}

export interface WrittenEntry {
  readonly entry: Entry;
  readonly before: DiskConfig;
  readonly after: DiskConfig;
  /** How its epoch began: without an operator, by an operator's promotion, or by a promotion that asks for no votes. */
  readonly origin: 'automatic' | 'ordered' | 'imposed';
}

/** A read or a write that got the reply `ok`. */
export interface ServedRequest {
  /** Also true for a write that changed nothing, such as a failed compare-and-set. */
  readonly isRead: boolean;
  readonly isWrite: boolean;
  readonly askedAtMs: number;
  /** The read level that was in force from the request to the reply; `local` if it changed. */
  readonly level: SingleLeaderSettings['readLevel'];
  /** The newest entry that the reply shows; null for an empty log. */
  readonly entry: Entry | null;
}

interface OpenRequest {
  readonly request: Request;
  readonly askedAtMs: number;
  level: ServedRequest['level'];
}

export class TurnReader {
  /** The true contents of all disks, past and present. A `Mirror` is the copy of one disk. */
  readonly #ghost: Ghost;
  readonly #configs: DiskConfigs;
  readonly #origins = new Map<string, WrittenEntry['origin']>();
  readonly #open = new Map<Mirror, Map<RequestId, OpenRequest>>();
  /** The entries other than writes that the current turn has added. The ghost reports them while it reads the disk. */
  #added: Entry[] = [];
  #cut: Entry[] = [];

  constructor(ghost: Ghost, configs: DiskConfigs) {
    this.#ghost = ghost;
    this.#configs = configs;
    ghost.onEntry.push((entry) => {
      if (!isWriteEntry(entry)) this.#added.push(entry);
    });
    ghost.onCut.push((entry) => this.#cut.push(entry));
  }

  read(turn: Turn<SingleLeaderStatus>, nowMs: number): JudgedTurn {
    const { node, inputs, effects, before, after, failed, leftOfPause } = turn;
    const mirror = this.#ghost.of(node.id);
    const configs = [this.#configs.at(mirror.entries)];

    this.#added = [];
    this.#cut = [];
    this.#ghost.sync(node.id);
    this.#noteOrders(turn);

    for (const { at } of this.#added) configs.push(this.#configs.at(mirror.entries, at.index));
    const last = this.#configs.at(mirror.entries);
    if (last !== configs.at(-1)) configs.push(last);

    const led = [before, after].filter((status) => status?.role === 'leader').map((status) => status!.epoch);
    const written = this.#findWritten(mirror);
    const served = this.#findServed(turn, mirror, configs, nowMs);
    return {
      node,
      inputs,
      effects,
      before,
      after,
      failed,
      leftOfPause,
      nowMs,
      mirror,
      configs,
      led,
      ledThroughout: led.length === 2,
      written,
      cut: this.#cut,
      served,
    };
  }

  #noteOrders({ inputs }: Turn): void {
    for (const input of inputs) {
      if (input.type !== 'operator' || input.command.kind !== 'promote') continue;
      const { epoch, imposedVoters } = input.command;
      this.#origins.set(formatEpoch(epoch), imposedVoters === undefined ? 'ordered' : 'imposed');
    }
  }

  /** The node wrote an entry itself if the entry has an epoch of this disk, and no other disk has had it. */
  #findWritten({ entries, disk }: Mirror): readonly WrittenEntry[] {
    return this.#added
      .filter(({ at }) => at.epoch.disk === disk && this.#ghost.known(at)!.heldBy.size === 1)
      .map((entry) => ({
        entry,
        before: this.#configs.at(entries, entry.at.index - 1),
        after: this.#configs.at(entries, entry.at.index),
        origin: this.#origins.get(formatEpoch(entry.at.epoch)) ?? 'automatic',
      }));
  }

  #findServed(
    { inputs, effects }: Turn,
    mirror: Mirror,
    configs: readonly DiskConfig[],
    nowMs: number,
  ): readonly ServedRequest[] {
    const open = this.#open.get(mirror) ?? new Map<RequestId, OpenRequest>();
    this.#open.set(mirror, open);
    const { readLevel } = configs[0]!.settings;
    for (const input of inputs) {
      if (input.type === 'request' && input.request.op.kind !== 'copies')
        open.set(input.id, { request: input.request, askedAtMs: nowMs, level: readLevel });
    }
    // If the read level changes while a request is open, only the weakest level can be demanded of it.
    if (configs.some(({ settings }) => settings.readLevel !== readLevel))
      for (const pending of open.values()) pending.level = 'local';

    const served: ServedRequest[] = [];
    for (const effect of effects) {
      if (effect.type !== 'reply') continue;
      const pending = open.get(effect.id);
      open.delete(effect.id);
      if (pending === undefined || effect.outcome.type !== 'ok') continue;
      const { request, askedAtMs, level } = pending;
      const { at, result } = effect.outcome;
      const changedNothing =
        (result.kind === 'cas' && !result.swapped) || (result.kind === 'count' && result.count === 0);
      const writes = isWrite(request.op);
      served.push({
        isRead: !writes || changedNothing,
        isWrite: writes,
        askedAtMs,
        level,
        entry: mirror.at(at),
      });
    }
    return served;
  }
}

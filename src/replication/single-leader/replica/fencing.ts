/**
 * Fencing keeps a replaced leader from doing harm. Each message names its epoch (a leader's term), and this file decides
 * what a replica does with a message of another epoch than its own.
 *
 * Example: n1 leads 1@n1, and is cut off while n2 begins 2@n2. When the network heals, n2 answers a heartbeat of n1 with
 * `reject{stale-epoch}`, and n1 steps down. With `fencing off` both go on leading (a split brain), and followers silently
 * drop the older epoch's messages. The setting `catch` can then shut leaders down, as STONITH does.
 */
import { compareEpochs, formatEpoch, type Epoch } from '../../log/position.ts';
import type { MessageInput } from '../../protocol.ts';
import type { Core } from './core.ts';
import type { Leader } from './leader.ts';
import type { EpochMessage } from '../message.ts';
import type { Roles } from './roles.ts';

/** An order to shut down the other leader takes this long, like a power switch. Its sender cannot take it back. */
const shootMs = 200;

export class Fencing {
  readonly #core: Core;
  readonly #roles: Roles;
  /** The other leaders that `#leader` has heard, by epoch and boot. */
  readonly #rivals = new Map<string, { readonly epoch: Epoch; readonly atMs: number }>();
  #leader: Leader | null = null;

  constructor(core: Core, roles: Roles) {
    this.#core = core;
    this.#roles = roles;
  }

  /** The epoch of another leader that this one hears and ignores; null if there is none. */
  get rival(): Epoch | null {
    if (this.#leader !== this.#roles.current) return null;
    const { now, settings } = this.#core;
    return (
      [...this.#rivals.values()].find(({ atMs }) => now - atMs < settings.electionTimeoutMs)?.epoch ?? null
    );
  }

  /** Whether the replica should handle the message. A message of a newer epoch first makes it follow that epoch. */
  admitMessage(input: MessageInput, message: EpochMessage): boolean {
    const { promised, voted } = this.#core.store.local.get();
    const { leader } = this.#roles;
    const isOlder = compareEpochs(message.epoch, voted) < 0;
    const isNewer = !isOlder && compareEpochs(message.epoch, promised) > 0;
    const isStaleNotice = message.class === 'reject' && message.reason === 'stale-epoch';
    if (!isOlder && !isNewer && !isStaleNotice) return true;

    // Each leader has the settings of its own log. If either of two has fencing on, the older one steps down.
    const fences = this.#isOn || isStaleNotice || (message.class === 'heartbeat' && message.fences);
    if (leader !== null && !fences) {
      if (message.class === 'heartbeat') this.#meetRival(leader, input, message.epoch);
      return false;
    }

    // The sender has voted for a later epoch, and takes nothing more from this leader.
    const deposes = isStaleNotice && leader !== null && compareEpochs(message.voted, voted) > 0;

    // A full disk cannot store the later epoch. The failed write would make the replica start again from its disk, as
    // the leader that it was. So a leader steps down without storing anything.
    if ((isNewer || deposes) && this.#core.store.local.isFull()) {
      if (leader !== null) this.#roles.resign(`${input.from} knows a later epoch`);
      return false;
    }

    if (isNewer) {
      const why = `${message.class} of ${formatEpoch(message.epoch)} from ${input.from}`;
      this.#roles.follow(message.epoch, why);
    } else if (deposes) {
      this.#roles.vote(message.voted, `${input.from} has voted for ${formatEpoch(message.voted)}`);
    } else if (fences && (message.class === 'heartbeat' || message.class === 'append')) {
      const reason = 'stale-epoch';
      this.#core.send(input.from, { class: 'reject', epoch: promised, voted, stream: null, reason });
    }
    return isNewer;
  }

  /**
   * False if the client has seen a later epoch than this replica. The replica then votes for that epoch, so a leader
   * steps down and never leads a lower one. It does not follow the epoch: if no node led it, that would stop all reads.
   */
  admitClient(epochSeen: Epoch | undefined): boolean {
    if (epochSeen === undefined || !this.#isOn || compareEpochs(epochSeen, this.#core.promised) <= 0)
      return true;
    this.#roles.vote(epochSeen, `a client has seen ${formatEpoch(epochSeen)}`);
    return false;
  }

  get #isOn(): boolean {
    return this.#core.settings.fencing === 'on';
  }

  /**
   * A leader without fencing hears another leader. With `catch older`, the one with the lower epoch steps down and has
   * itself shut down. With `catch shoot`, each has the other shut down after a delay, so usually both stop.
   */
  #meetRival(leader: Leader, { from, boot }: MessageInput, epoch: Epoch): void {
    const { self, now, settings } = this.#core;
    if (this.#leader !== leader) this.#rivals.clear();
    this.#leader = leader;

    const other = formatEpoch(epoch);
    // The setting is part of the key, so that a catch that is switched on acts on a leader that is known already.
    const key = `${other} ${boot} ${settings.catch}`;
    const isKnown = this.#rivals.has(key);
    this.#rivals.set(key, { epoch, atMs: now });
    if (isKnown) return;

    this.#core.trace('split-brain-seen', { other });
    if (settings.catch === 'shoot') {
      this.#core.trace('safety-catch', { catch: 'shoot', other, stops: from });
      this.#core.shutDown(from, shootMs, `the safety catch of ${self} saw two leaders`);
    } else if (settings.catch === 'older' && compareEpochs(epoch, leader.epoch) > 0) {
      this.#core.trace('safety-catch', { catch: 'older', other, stops: self });
      // With this promise the node comes back as a follower.
      this.#roles.follow(epoch, `its safety catch saw ${other}`);
      this.#core.shutDown(self, 0, `its safety catch saw the newer leader ${from}`);
    }
  }
}

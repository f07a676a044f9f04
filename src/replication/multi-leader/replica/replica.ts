/**
 * One node of multi-leader replication, as a state machine without I/O: `step` takes an input, and returns effects such as
 * messages and replies. Each region has one leader, and copies its log by single-leader replication (`core.inRegion`). The
 * leaders send each other their writes, as *changes* (../README.md has the rules). A `put` at the leader of region A:
 *
 * 1. `request`: the gate gives it to the *ledger*, which makes all writes of a leader and buffers them for one log entry.
 * 2. `finishTurn`: the ledger saves that entry. The node commits it to disk, and the client gets its reply.
 * 3. `appended`: the exchange sends the change to the leader of B, if B's `have` (a version vector) lacks it.
 * 4. `message`, at B's leader: its exchange applies the change through its own ledger, and B's followers copy that entry.
 */
import type { Configuration } from '../../layout.ts';
import { compareNodes } from '../../node-id.ts';
import { zeroPosition } from '../../log/position.ts';
import type { Boot, Effect, Input, MessageInput, Replica } from '../../protocol.ts';
import type { EventName } from '../../events/event.ts';
import type { RequestId } from '../../requests/request.ts';
import type { VersionVector } from '../../causality/version-vector.ts';
import { haveAtIndex, readTotals } from '../data/rows.ts';
import { isForLeader, type MultiLeaderMessage } from '../message.ts';
import type { MultiLeaderStatus } from '../status.ts';
import { ClientGate } from './client-gate.ts';
import { MultiLeaderCore } from './core.ts';
import { LeaderExchange } from './exchange.ts';
import { RecentLosers } from './losers.ts';
import { Salvage } from './salvage.ts';

export class MultiLeaderReplica implements Replica<MultiLeaderStatus> {
  readonly #core: MultiLeaderCore;
  readonly #gate: ClientGate;
  /** Offers the region's new leader the changes that a failover has cut off this node's log. */
  readonly #salvage: Salvage;
  readonly #losers = new RecentLosers();
  /** The ledger and the streams to other leaders. Null unless this node leads. */
  #exchange: LeaderExchange | null = null;
  /** A cache for `status`: the changes up to `index`, which the log no longer has. */
  #trimmed: { readonly index: number; readonly have: VersionVector } = { index: 0, have: [] };

  constructor(boot: Boot) {
    this.#core = new MultiLeaderCore(boot);
    this.#gate = new ClientGate(this.#core);
    this.#salvage = new Salvage(this.#core);
  }

  step(input: Input): readonly Effect[] {
    const core = this.#core;
    core.now = input.now;
    core.wall = input.wall;
    let regionEffects: readonly Effect[] = [];
    if (input.type === 'request') this.#gate.take(this.#exchange, input.id, input.request);
    else if (input.type === 'message' && isForLeader(input.message)) this.#onMessage(input, input.message);
    else if (input.type === 'operator' && input.command.kind === 'configure')
      this.#configure(input.id, input.command);
    else if (input.type === 'timer' && input.name === 'tick') regionEffects = this.#tick();
    else if (input.type === 'timer' && input.name === 'prepared') this.#gate.serveWaiting(this.#exchange);
    else regionEffects = this.#stepInRegion(input);
    if (input.type === 'start') core.timer('tick', core.now);
    if (input.type === 'appended') this.#exchange?.onAppended(input.entries);
    return [...regionEffects, ...core.takeEffects()];
  }

  finishTurn(): void {
    this.#exchange?.ledger.save();
  }

  status(): MultiLeaderStatus {
    const { inRegion, store, traffic, settings } = this.#core;
    const regionStatus = inRegion.status();
    const totals = readTotals(store.state);
    const peers = this.#exchange?.peers ?? [];
    const { index } = regionStatus.base;
    if (this.#exchange !== null && this.#trimmed.index !== index)
      this.#trimmed = { index, have: haveAtIndex(store, index) };
    return {
      ...regionStatus,
      keys: totals.keys,
      pending: this.#gate.waitingWrites,
      suspects: [...regionStatus.suspects, ...(this.#exchange?.suspects ?? [])].toSorted(compareNodes),
      totals,
      configuration: settings.number,
      trimmed: this.#trimmed.have,
      // The leaders that this one hears, and that have asked it for its changes.
      linked: peers
        .filter(({ isSuspected, sender }) => !isSuspected && sender.isAsked)
        .map(({ node }) => node),
      held: this.#exchange?.delivery.heldCount ?? 0,
      ...this.#salvage.count(),
      losers: this.#losers.list(store.state, totals.conflicts),
      traffic: { ...traffic },
    };
  }

  /** Steps the single-leader replica. The ledger saves first, because no other part sees the writes that it buffers. */
  #stepInRegion(input: Input): readonly Effect[] {
    const core = this.#core;
    this.#exchange?.ledger.save();
    const wasHolding = core.inRegion.isHolding;
    const effects = core.inRegion.step(input);

    // Each term as the leader (an epoch) gets a new exchange.
    const epoch = core.inRegion.ledEpoch;
    if (epoch !== (this.#exchange?.epoch ?? null)) {
      this.#exchange = epoch === null ? null : new LeaderExchange(core, epoch);
      core.timer('tick', core.now);
    }
    // A switchover was holding writes back, and may have ended. `appended` comes after the commit, so it must not write.
    if (wasHolding && input.type !== 'appended') this.#gate.serveWaiting(this.#exchange);
    if (effects.some((effect) => isTrace(effect, 'rewound') || isTrace(effect, 'snapshot-installed')))
      this.#salvage.noteRewind();
    // These events would report writes as lost, although they are salvaged.
    return effects.filter((effect) => !isTrace(effect, 'discarded'));
  }

  /** Only a leader takes these. Under `detection=sync`, `prepare` asks whether a write would conflict; `prepared` answers. */
  #onMessage(input: MessageInput, message: MultiLeaderMessage): void {
    const { from } = input;
    const exchange = this.#exchange;
    if (exchange === null || !this.#core.isOnlineWith(this.#core.settings.regions.regionOf(from))) return;
    if (message.class === 'have') exchange.onHave(input, message);
    else if (message.class === 'prepare') this.#gate.detection.onPrepare(exchange, from, message);
    else if (message.class === 'prepared') {
      this.#gate.detection.onPrepared(from, message);
      // A timer defers the pass over the waiting requests, so that one pass serves a whole batch of answers.
      this.#core.timer('prepared', this.#core.now);
    } else exchange.onStream(from, message);
  }

  #configure(id: RequestId, configuration: Configuration): void {
    const core = this.#core;
    if (configuration.layout.number > core.settings.number) {
      core.configure(configuration);
      this.#exchange?.onConfigured();
      core.timer('tick', core.now);
    }
    core.reply(id, { type: 'ok', at: zeroPosition, copies: 1, result: { kind: 'written' } });
  }

  /** The periodic work. As in `#stepInRegion`, the ledger saves before other parts read the store. */
  #tick(): readonly Effect[] {
    this.#exchange?.ledger.save();
    const regionEffects = this.#leadIfAlone();
    this.#salvage.offer(this.#exchange);
    this.#exchange?.tick();
    this.#gate.serveWaiting(this.#exchange);
    this.#core.timer('tick', this.#core.now + this.#core.tickMs);
    return regionEffects;
  }

  /** The only node of a region promotes itself, even on a new disk. */
  #leadIfAlone(): readonly Effect[] {
    const { isAlone, store, now, wall } = this.#core;
    if (this.#exchange !== null || !isAlone || store.local.isFull()) return [];
    const { disk, voted } = store.local.get();
    const command = { kind: 'promote', epoch: { number: voted.number + 1, disk } } as const;
    return this.#stepInRegion({ type: 'operator', id: 0, command, now, wall }).filter(
      ({ type }) => type !== 'reply',
    );
  }
}

function isTrace(effect: Effect, name: EventName): boolean {
  return effect.type === 'trace' && effect.event.name === name;
}

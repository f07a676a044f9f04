/**
 * Decides for each request of a client whether to serve it, refuse it, or let it wait. With `avoid=home`, a put of
 * "alice/cart" is refused if another region is the key's home region. While that home region moves, the put waits, and is
 * refused after `write-timeout`. A write also waits during a switchover, and with `detection=sync` for the other leaders.
 */
import { someOf } from '../../../lib/text.ts';
import {
  isWrite,
  namedKeys,
  refusalOf,
  type Refusal,
  type Request,
  type Outcome,
  type ReadOp,
  type RequestId,
} from '../../requests/request.ts';
import { findHome, movingHome } from '../homes.ts';
import type { MultiLeaderCore } from './core.ts';
import { Detection, type Inquiry } from './detection.ts';
import type { LeaderExchange } from './exchange.ts';
import { answerLocalRead } from './reads.ts';
import { LocalWrite } from './writes.ts';

interface PendingRequest {
  readonly id: RequestId;
  readonly request: Request;
  readonly keys: readonly string[];
  readonly sinceMs: number;
  /** With `detection=sync`, the question to the other leaders. */
  inquiry: Inquiry | null;
}

/** The request cannot be served yet. It gets this refusal if its time runs out. */
interface Wait {
  readonly onTimeout: Refusal;
}

export class ClientGate {
  readonly detection: Detection;
  readonly #core: MultiLeaderCore;
  #waiting: PendingRequest[] = [];
  /** A request waits behind earlier ones of the same key, because one client may have sent both. */
  readonly #blockedKeys = new Set<string>();

  constructor(core: MultiLeaderCore) {
    this.#core = core;
    this.detection = new Detection(core);
  }

  get waitingWrites(): number {
    return this.#waiting.filter(({ request }) => isWrite(request.op)).length;
  }

  /** `exchange` is null unless this node leads its region. */
  take(exchange: LeaderExchange | null, id: RequestId, request: Request): void {
    const keys = (namedKeys(request.op) ?? []).map((key) => key.toWellFormed());
    this.#serve(exchange, { id, request, keys, sinceMs: this.#core.now, inquiry: null });
  }

  /** Tries all waiting requests again, in their order. */
  serveWaiting(exchange: LeaderExchange | null): void {
    if (this.#waiting.length === 0) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#blockedKeys.clear();
    for (const pending of waiting) this.#serve(exchange, pending);
  }

  #serve(exchange: LeaderExchange | null, pending: PendingRequest): void {
    const next = this.#decide(exchange, pending);
    const isLate = this.#core.now - pending.sinceMs >= this.#core.settings.writeTimeoutMs;
    if (next === 'queued' || ('onTimeout' in next && !isLate)) {
      this.#waiting.push(pending);
      for (const key of pending.keys) this.#blockedKeys.add(key);
      return;
    }
    if (pending.inquiry !== null) this.detection.end(pending.inquiry);
    this.#core.reply(pending.id, 'onTimeout' in next ? next.onTimeout : next);
  }

  /** `queued`: the request waits without a timeout, for a switchover or for an earlier request. */
  #decide(exchange: LeaderExchange | null, pending: PendingRequest): Outcome | Wait | 'queued' {
    const { inRegion } = this.#core;
    const { request, keys } = pending;
    const { op } = request;
    const isBlocked = keys.some((key) => this.#blockedKeys.has(key));
    if (!isWrite(op)) {
      if (isBlocked) return 'queued';
      return (
        inRegion.findRefusal(request) ?? answerLocalRead(this.#core, exchange?.ledger ?? null, op as ReadOp)
      );
    }
    if (inRegion.isHolding) return 'queued';
    if (exchange === null) return inRegion.findRefusal(request)!;

    // The first step that has a result decides.
    const write = new LocalWrite(this.#core, exchange.ledger, request);
    return (
      write.findRepeated() ??
      this.#checkHome(exchange, keys) ??
      this.#checkLeaders(exchange, pending) ??
      (isBlocked ? 'queued' : write.run(op, keys))
    );
  }

  /** Null if this region may take writes of the keys. */
  #checkHome(exchange: LeaderExchange, keys: readonly string[]): Refusal | Wait | null {
    const { settings, region } = this.#core;
    if (!settings.usesHomes) return null;
    const home = keys.map((key) => findHome(settings, key)).find((keyHome) => keyHome !== region);
    if (home === undefined) return null;
    if (keys.some((key) => findHome(settings, key) !== home))
      return refusalOf('unsupported', 'the keys have different homes, so delete them one by one');
    if (home === movingHome) return { onTimeout: refusalOf('not-home', 'the home of the key is moving') };
    const leader = exchange.findLeader(home)?.node ?? null;
    return { ...refusalOf('not-home', `the home of the key is ${home}`), leader };
  }

  /** Null once all other leaders agree. The write is made only afterwards, so a timeout is a definite refusal. */
  #checkLeaders(exchange: LeaderExchange, pending: PendingRequest): Refusal | Wait | null {
    if (!this.#core.settings.detectsAtWrite) return null;
    pending.inquiry ??= this.detection.begin(exchange, pending.keys);
    this.detection.ask(pending.inquiry);
    const { refusal, missing } = pending.inquiry;
    if (refusal !== null || missing.size === 0) return refusal;
    return { onTimeout: refusalOf('not-confirmed', `${someOf([...missing])} did not answer in time`) };
  }
}

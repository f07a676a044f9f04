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

interface OpenRequest {
  readonly id: RequestId;
  readonly request: Request;
  readonly keys: readonly string[];
  readonly sinceMs: number;
  inquiry: Inquiry | null;
}

/** The request cannot be served yet. It gets this refusal if its time runs out. */
interface Wait {
  readonly otherwise: Refusal;
}

/** Serves the requests of clients. A write can wait for a switchover, for its home to move, or for the other leaders. */
export class ClientGate {
  readonly detection: Detection;
  readonly #core: MultiLeaderCore;
  #waiting: OpenRequest[] = [];
  /** A request waits behind earlier ones of the same key, because one client may have sent both. */
  readonly #blocked = new Set<string>();

  constructor(core: MultiLeaderCore) {
    this.#core = core;
    this.detection = new Detection(core);
  }

  get waitingWrites(): number {
    return this.#waiting.filter(({ request }) => isWrite(request.op)).length;
  }

  take(exchange: LeaderExchange | null, id: RequestId, request: Request): void {
    const keys = (namedKeys(request.op) ?? []).map((key) => key.toWellFormed());
    this.#serve(exchange, { id, request, keys, sinceMs: this.#core.now, inquiry: null });
  }

  serveWaiting(exchange: LeaderExchange | null): void {
    if (this.#waiting.length === 0) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#blocked.clear();
    for (const open of waiting) this.#serve(exchange, open);
  }

  #serve(exchange: LeaderExchange | null, open: OpenRequest): void {
    const next = this.#decide(exchange, open);
    const isLate = this.#core.now - open.sinceMs >= this.#core.settings.writeTimeoutMs;
    if (next === 'queued' || ('otherwise' in next && !isLate)) {
      this.#waiting.push(open);
      for (const key of open.keys) this.#blocked.add(key);
      return;
    }
    if (open.inquiry !== null) this.detection.end(open.inquiry);
    this.#core.reply(open.id, 'otherwise' in next ? next.otherwise : next);
  }

  /** `queued`: the request waits for something that ends by itself. */
  #decide(exchange: LeaderExchange | null, open: OpenRequest): Outcome | Wait | 'queued' {
    const { inRegion } = this.#core;
    const { request, keys } = open;
    const { op } = request;
    const isBlocked = keys.some((key) => this.#blocked.has(key));
    if (!isWrite(op))
      return isBlocked
        ? 'queued'
        : (inRegion.findRefusal(request) ??
            answerLocalRead(this.#core, exchange?.ledger ?? null, op as ReadOp));
    if (inRegion.isHolding) return 'queued';
    if (exchange === null) return inRegion.findRefusal(request)!;
    const write = new LocalWrite(this.#core, exchange.ledger, request);
    return (
      write.findRepeated() ??
      this.#checkHome(exchange, keys) ??
      this.#checkLeaders(exchange, open) ??
      (isBlocked ? 'queued' : write.run(op, keys))
    );
  }

  /** M10. */
  #checkHome(exchange: LeaderExchange, keys: readonly string[]): Refusal | Wait | null {
    const { settings, region } = this.#core;
    const home = settings.usesHomes
      ? keys.map((key) => findHome(settings, key)).find((one) => one !== region)
      : undefined;
    if (home === undefined) return null;
    if (keys.some((key) => findHome(settings, key) !== home))
      return refusalOf('unsupported', 'the keys have different homes, so delete them one by one');
    return home === movingHome
      ? { otherwise: refusalOf('not-home', 'the home of the key is moving') }
      : {
          ...refusalOf('not-home', `the home of the key is ${home}`),
          leader: exchange.findLeader(home)?.node ?? null,
        };
  }

  #checkLeaders(exchange: LeaderExchange, open: OpenRequest): Refusal | Wait | null {
    if (!this.#core.settings.detectsAtWrite) return null;
    open.inquiry ??= this.detection.begin(exchange, open.keys);
    this.detection.ask(open.inquiry);
    const { refusal, missing } = open.inquiry;
    if (refusal !== null || missing.size === 0) return refusal;
    return { otherwise: refusalOf('not-confirmed', `${someOf([...missing])} did not answer in time`) };
  }
}

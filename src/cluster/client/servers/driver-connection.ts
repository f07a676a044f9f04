import type { Snapshot } from '../../../model/snapshot.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import type { Outcome } from '../../../replication/requests/request.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { Driver, DriverOutcome } from '../../servers/driver.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import type { ClientTarget } from '../cluster-view.ts';
import type { ClientOp, Exchange, RequestParts, NodeConnection } from '../node-connection.ts';
import { openDriverAt } from './drivers.ts';
import { quoteServerError } from '../../servers/drivers/server-error.ts';
import { guardAttached } from '../../servers/attached/guard.ts';
import type { LogPoint } from '../../../replication/log/log-point.ts';
import { zeroPosition, type Position } from '../../../replication/log/position.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import { pollUntil } from '../../os/poll.ts';
import type { ServerEngine } from '../../servers/server-engine.ts';

const pauseMs = 10;
/** A server ends a statement this long after its client gave up, so that the client reports its own timeout. */
const sqlGraceMs = 200;

/** Talks to one server of a real engine. */
export class DriverConnection implements NodeConnection {
  readonly #engine: ServerEngine;
  readonly #cluster: ClusterConnection;
  readonly #target: ClientTarget;
  /** Aborts when the connection has ended. It sends nothing after that. */
  readonly #ended = new AbortController();
  #driver: Driver | null = null;
  /** A driver does one thing at a time, so operations wait for their turn. */
  readonly #turns = new SerialQueue();

  constructor(engine: ServerEngine, cluster: ClusterConnection, target: ClientTarget) {
    this.#engine = engine;
    this.#cluster = cluster;
    this.#target = target;
  }

  async ask(op: ClientOp, parts: RequestParts, withinMs: number): Promise<Exchange> {
    const end = performance.now() + withinMs;
    const { name, kind, attached } = this.#cluster;
    if (!kind.descriptor.accepted.operations.includes(op.kind)) {
      const detail = `${kind.engine.title} does not have the operation \`${op.kind}\``;
      return answerWith({ type: 'refused', code: 'unsupported', detail });
    }
    if (attached !== undefined) guardAttached(attached, name, kind.descriptor, op);
    return await this.#turns.run(() => this.#askNow(op, parts, end));
  }

  close(): void {
    this.#ended.abort();
    this.#driver?.close();
    this.#driver = null;
  }

  async #askNow(op: ClientOp, parts: RequestParts, end: number): Promise<Exchange> {
    if (this.#ended.signal.aborted) return { type: 'unreachable', detail: 'the connection has ended' };
    const snapshot = await this.#cluster.recentSnapshot();
    if (end <= performance.now()) return { type: 'late' };
    const late = new AbortController();
    const timer = setTimeout(() => {
      late.abort();
      this.#driver?.close();
    }, end - performance.now());
    let isSent = false;
    let outcome: DriverOutcome;
    try {
      const driver = await this.#connect(AbortSignal.any([late.signal, this.#ended.signal]));
      const unseen = await this.#awaitSeen(driver, snapshot, parts, end);
      if (unseen !== null) return answerWith(unseen);
      late.signal.throwIfAborted();
      isSent = true;
      const members = snapshot.nodes.map(({ id }) => id);
      const options = findOptionsInForce(snapshot, this.#cluster.spec.options);
      outcome = await driver.run(op, {
        ...parts,
        options,
        members,
        isLocal: parts.local === true,
        sqlEndMs: end + sqlGraceMs,
      });
    } catch (error) {
      if (error instanceof ReplabError && !isSent) throw error;
      // A login or a question about the log that gets no answer has changed nothing.
      if (late.signal.aborted && !isSent) return { type: 'late' };
      this.close();
      if (late.signal.aborted) return { type: 'silent' };
      const type = isSent ? 'lost' : 'unreachable';
      const serverError = quoteServerError(error, this.#cluster.attached?.servers[this.#target.node]);
      return serverError === null
        ? { type, detail: (error as Error).message }
        : { type, detail: serverError, serverError };
    } finally {
      clearTimeout(timer);
    }
    return answerWith(await this.#translate(outcome, snapshot));
  }

  async #connect(signal: AbortSignal): Promise<Driver> {
    if (this.#driver?.isOpen() === true) return this.#driver;
    this.#driver?.close();
    this.#driver = null;
    const driver = await openDriverAt(this.#engine, this.#cluster, this.#target, signal);
    if (signal.aborted) driver.close();
    signal.throwIfAborted();
    this.#driver = driver;
    return driver;
  }

  /** Real engines know no sessions, so the client asks the server where its log is. Null: it has what is needed. */
  async #awaitSeen(
    driver: Driver,
    snapshot: Snapshot,
    { after = [], waitMs = 0 }: RequestParts,
    end: number,
  ): Promise<Outcome | null> {
    const { points } = this.#cluster.kind.rules;
    if (after.length === 0 || points === undefined) return null;
    const poll = async (): Promise<Extract<Outcome, { readonly type: 'refused' }> | null> => {
      const { point } = await driver.locate();
      if (point === null) return { type: 'refused', code: 'copying' };
      return await points.refuseUnseen(this.#cluster, snapshot, point, after);
    };
    return await pollUntil(poll, {
      pauseMs,
      withinMs: Math.min(waitMs, end - 10 * pauseMs - performance.now()),
      signal: this.#ended.signal,
      isDone: (unseen) => unseen?.code !== 'behind',
    });
  }

  async #translate(outcome: DriverOutcome, snapshot: Snapshot): Promise<Outcome> {
    const { rules } = this.#cluster.kind;
    const resolve = async (point: LogPoint | undefined): Promise<Position> =>
      (point && (await rules.points?.resolve(this.#cluster, snapshot, point))) ?? zeroPosition;
    if (outcome.type === 'refused') {
      const leader = snapshot.health.shards[0]!.writers.find((id) => id !== this.#target.node) ?? null;
      return rules.leader?.refusals.includes(outcome.code) === true ? { ...outcome, leader } : outcome;
    }
    if (outcome.type === 'ok') {
      const { point, ...rest } = outcome;
      return { ...rest, at: await resolve(point) };
    }
    const { point, ...rest } = outcome;
    return point === undefined ? rest : { ...rest, at: await resolve(point) };
  }
}

function answerWith(outcome: Outcome): Exchange {
  return { type: 'answer', outcome, leaderAddress: null };
}

export function findOptionsInForce({ options }: Snapshot, atStart: ModeOptions): ModeOptions {
  const known = Object.entries(options).filter((pair): pair is [string, string] => pair[1] !== null);
  return { ...atStart, ...Object.fromEntries(known) };
}

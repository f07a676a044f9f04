/**
 * A client's connection to one node of a real database, such as PostgreSQL. It wraps the engine's driver, and adds a
 * deadline, read-your-writes, and an exact account of a failure, which tells the caller whether a retry is safe:
 *
 *                         before the operation was sent   after that, so it may have taken effect
 *     the time is up      late                            silent
 *     the driver throws   unreachable                     lost
 *
 * For example, a `put` with a limit of 1 s to a paused server is `late` if the login hangs, and `silent` if the
 * connection was open already. Each of the four but `late` ends the connection for good: later requests are `unreachable`.
 */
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
import { pollUntil, within } from '../../os/poll.ts';
import type { ServerEngine } from '../../servers/server-engine.ts';

/** The pause between two looks at the log of a lagging replica. */
const pollMs = 10;
/** A server ends a statement this long after its client gave up, so that the client reports its own timeout. */
const sqlGraceMs = 200;
/** A login of this age may hang on a dead connection, so the next request begins a new one. */
const staleLoginMs = 10_000;

interface Login {
  readonly driver: Promise<Driver>;
  readonly beganMs: number;
  readonly aborter: AbortController;
}

export class DriverConnection implements NodeConnection {
  readonly #engine: ServerEngine;
  readonly #cluster: ClusterConnection;
  readonly #target: ClientTarget;
  /** Aborts when the connection has ended. It sends nothing after that. */
  readonly #ended = new AbortController();
  #driver: Driver | null = null;
  /** The login that is under way. */
  #login: Login | null = null;
  /** A driver does one thing at a time, so operations wait for their turn. */
  readonly #turns = new SerialQueue();

  constructor(engine: ServerEngine, cluster: ClusterConnection, target: ClientTarget) {
    this.#engine = engine;
    this.#cluster = cluster;
    this.#target = target;
  }

  async ask(op: ClientOp, parts: RequestParts, withinMs: number): Promise<Exchange> {
    const deadline = performance.now() + withinMs;
    const { name, kind, attached } = this.#cluster;
    if (!kind.descriptor.accepted.operations.includes(op.kind)) {
      const detail = `${kind.engine.title} does not have the operation \`${op.kind}\``;
      return answerWith({ type: 'refused', code: 'unsupported', detail });
    }
    // An attached cluster is the user's own. The guard throws if the operation could change the user's data.
    if (attached !== undefined) guardAttached(attached, name, kind.descriptor, op);
    return await this.#turns.run(() => this.#askNow(op, parts, deadline));
  }

  close(): void {
    this.#ended.abort();
    this.#login?.aborter.abort();
    this.#driver?.close();
    this.#driver = null;
  }

  async #askNow(op: ClientOp, parts: RequestParts, deadline: number): Promise<Exchange> {
    if (this.#ended.signal.aborted) return { type: 'unreachable', detail: 'the connection has ended' };
    // The snapshot is replab's view of the cluster: its nodes, their roles, and the settings.
    const snapshot = await this.#cluster.recentSnapshot();
    if (deadline <= performance.now()) return { type: 'late' };

    // At the deadline, closing the driver makes its pending call throw.
    const timeUp = new AbortController();
    const timer = setTimeout(() => {
      timeUp.abort();
      this.#driver?.close();
    }, deadline - performance.now());

    let isSent = false;
    let outcome: DriverOutcome;
    try {
      const driver = await this.#connect(deadline);
      if (driver === null || timeUp.signal.aborted) return { type: 'late' };
      const refusal = await this.#awaitCatchUp(driver, snapshot, parts, deadline);
      if (refusal !== null) return answerWith(refusal);
      timeUp.signal.throwIfAborted();

      isSent = true;
      const members = snapshot.nodes.map(({ id }) => id);
      const options = findOptionsInForce(snapshot, this.#cluster.spec.options);
      outcome = await driver.run(op, {
        ...parts,
        options,
        members,
        isLocal: parts.local === true,
        sqlEndMs: deadline + sqlGraceMs,
      });
    } catch (error) {
      return this.#handleFailure(error, isSent, timeUp.signal.aborted);
    } finally {
      clearTimeout(timer);
    }
    return answerWith(await this.#translate(outcome, snapshot));
  }

  /** Applies the table at the top of this file. An error of replab itself, before the operation was sent, is thrown. */
  #handleFailure(error: unknown, isSent: boolean, isTimeUp: boolean): Exchange {
    if (error instanceof ReplabError && !isSent) throw error;
    // Only a look at the log got no answer. That has changed nothing, so the next request may connect again.
    if (isTimeUp && !isSent) return { type: 'late' };

    this.close();
    if (isTimeUp) return { type: 'silent' };
    const type = isSent ? 'lost' : 'unreachable';
    const serverError = quoteServerError(error, this.#cluster.attached?.servers[this.#target.node]);
    if (serverError === null) return { type, detail: (error as Error).message };
    return { type, detail: serverError, serverError };
  }

  /**
   * Null: the login has not ended by the deadline. It goes on, for the next request. If each request began its own, many
   * clients would keep a busy server so busy that no login ends in time (a connection storm).
   */
  async #connect(deadline: number): Promise<Driver | null> {
    if (this.#driver?.isOpen() === true) return this.#driver;
    this.#ended.signal.throwIfAborted();
    this.#driver?.close();
    this.#driver = null;

    if (this.#login === null || performance.now() - this.#login.beganMs > staleLoginMs) {
      this.#login?.aborter.abort();
      const aborter = new AbortController();
      this.#login = { driver: this.#logIn(aborter), beganMs: performance.now(), aborter };
    }
    return await within(this.#login.driver, deadline - performance.now());
  }

  async #logIn(aborter: AbortController): Promise<Driver> {
    const { signal } = aborter;
    try {
      const driver = await openDriverAt(this.#engine, this.#cluster, this.#target, signal);
      if (signal.aborted) driver.close();
      signal.throwIfAborted();
      this.#driver = driver;
      return driver;
    } finally {
      if (this.#login?.aborter === aborter) this.#login = null;
    }
  }

  /**
   * Read-your-writes, which the servers do not offer themselves. `after` has the log positions that the client has
   * written or seen. This polls the server for up to `waitMs`, until its log contains them. Returns null if the operation
   * may be sent, and else a refusal, such as `behind`.
   */
  async #awaitCatchUp(
    driver: Driver,
    snapshot: Snapshot,
    { after = [], waitMs = 0 }: RequestParts,
    deadline: number,
  ): Promise<Outcome | null> {
    // Only an engine whose nodes share one log has rules to compare positions.
    const { points } = this.#cluster.kind.rules;
    if (after.length === 0 || points === undefined) return null;

    const findRefusal = async (): Promise<Extract<Outcome, { readonly type: 'refused' }> | null> => {
      const { point: logEnd } = await driver.locate();
      if (logEnd === null) return { type: 'refused', code: 'copying' }; // It has no data yet.
      return await points.refuseUnseen(this.#cluster, snapshot, logEnd, after);
    };
    return await pollUntil(findRefusal, {
      pauseMs: pollMs,
      withinMs: Math.min(waitMs, deadline - 10 * pollMs - performance.now()),
      signal: this.#ended.signal,
      isDone: (refusal) => refusal?.code !== 'behind',
    });
  }

  /** Puts a driver's answer into replab's terms. A point in the engine's log, such as an LSN, becomes the position `at`. */
  async #translate(outcome: DriverOutcome, snapshot: Snapshot): Promise<Outcome> {
    const { rules } = this.#cluster.kind;
    if (outcome.type === 'refused') {
      // If another node may take the write, as after `not-leader`, the refusal names the leader.
      const leader = snapshot.health.shards[0]!.writers.find((id) => id !== this.#target.node) ?? null;
      return rules.leader?.refusals.includes(outcome.code) === true ? { ...outcome, leader } : outcome;
    }

    const toPosition = async (point: LogPoint | undefined): Promise<Position> =>
      (point && (await rules.points?.resolve(this.#cluster, snapshot, point))) ?? zeroPosition;
    // `ok` always has a position, if only the zero one. Any other outcome has one only if the driver gave a point.
    if (outcome.type === 'ok') {
      const { point, ...rest } = outcome;
      return { ...rest, at: await toPosition(point) };
    }
    const { point, ...rest } = outcome;
    return point === undefined ? rest : { ...rest, at: await toPosition(point) };
  }
}

function answerWith(outcome: Outcome): Exchange {
  return { type: 'answer', outcome, leaderAddress: null };
}

/** The settings of the cluster now. One that the snapshot does not know keeps its value from the start. */
export function findOptionsInForce({ options }: Snapshot, atStart: ModeOptions): ModeOptions {
  const known = Object.entries(options).filter((pair): pair is [string, string] => pair[1] !== null);
  return { ...atStart, ...Object.fromEntries(known) };
}

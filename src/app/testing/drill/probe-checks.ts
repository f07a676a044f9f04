import { formatDuration } from '../../../lib/duration.ts';
import { findLastError } from '../program/output.ts';
import { adviseOnConnecting } from '../../commands/shared/program/connection-advice.ts';
import type { UserServer } from '../program/user-server.ts';
import type { DrilledDatabase } from './drilled-database.ts';
import type { HolderParts } from './hold-queries.ts';
import {
  adviseOnProbe,
  adviseOnUnconnected,
  findServerError,
  probeFixes,
  type ProbeErrors,
  type ProbeMoment,
} from './probe-advice.ts';
import { firstProbeMs, type Prober } from './prober.ts';
import { findLongestMs, hasFailed, type ProbeRun } from './recovery.ts';
import type { StoreUsage } from './store-usage.ts';
import { ScenarioStop } from './verdicts.ts';

/** With `synchronous_commit=off`, PostgreSQL moves its log up to 200 ms after the commit. */
const lateLogMs = 300;
/** For a client whose own timeout is shorter than the usual hold. */
export const shortHoldMs = 20;
const largestBurst = 32;
/** The exit codes with which these programs give up. */
const timeoutExits = { curl: 28, timeout: 124 };

/** Each check throws ScenarioStop if the probe cannot show whether the server works. */
export class ProbeChecks {
  readonly #prober: Prober;
  readonly #database: DrilledDatabase;
  /** A probe has to write to one of these, and to fail without all of them. */
  readonly #stores: readonly DrilledDatabase[];
  /** The server has to connect to one of these. */
  readonly #expected: readonly DrilledDatabase[];
  readonly #server: UserServer;
  /** The size of the server's output when it became ready. */
  #readyAt: number;

  constructor({ prober, database, isSecondStore, otherStore, needsMainStore, server }: HolderParts) {
    this.#stores = isSecondStore ? [database, otherStore!] : [database];
    this.#expected = isSecondStore && needsMainStore ? [otherStore!] : this.#stores;
    this.#prober = prober;
    this.#database = database;
    this.#server = server;
    this.#readyAt = server.output.size;
  }

  /** Tries the probe without a fault. The burst also fills the pool of the server. */
  async warmUp(hasPassedBefore: boolean, usage: StoreUsage | null): Promise<void> {
    const prober = this.#prober;
    const single = await this.tryWrites(firstProbeMs);
    if (single !== null && (hasPassedBefore || prober.probes.length > 1))
      throw this.#blame(single, 'the probe cannot be repeated', this.#advise('later'));
    if (single !== null) throw this.#blame(single, 'the probe fails without a fault', this.#advise('first'));
    // The burst delays requests, which can open a circuit breaker.
    await usage?.learn();
    const { connections } = await this.#database.readUse();
    prober.burstSize = Math.min(largestBurst, Math.max(prober.burstSize, connections));
    let burst = await prober.burst(firstProbeMs);
    if (burst.some(hasFailed)) {
      prober.holdMs = shortHoldMs;
      burst = await prober.burst(firstProbeMs);
    }
    const bad = burst.find(({ exit }) => exit !== 0);
    if (bad !== undefined)
      throw this.#blame(
        bad,
        `the probe cannot be repeated ${burst.length} times at once`,
        this.#advise('burst'),
      );
    prober.patienceMs += 2 * Math.max(0, findLongestMs(burst) - prober.holdMs);
  }

  /** Returns the first of a few probes that does not pass, or null. Each that passes has to move the log of the leader. */
  async tryWrites(withinMs: number): Promise<ProbeRun | null> {
    const readIndexes = (): Promise<readonly (number | undefined)[]> =>
      Promise.all(this.#stores.map(async (store) => (await store.readPosition())?.index));
    let indexes = await readIndexes();
    const hasMoved = async (): Promise<boolean> => {
      const before = indexes;
      indexes = await readIndexes();
      return indexes.some((index, at) => index === undefined || index !== before[at]);
    };
    for (let done = 0, needed = 3; done < needed; done += 1) {
      const probe = await this.#probeWhileUp(withinMs);
      if (this.#prober.probes.length === 1) await this.#requireConnection(probe);
      if (probe.exit !== 0) return probe;
      if (await hasMoved()) continue;
      // A later move may be a heartbeat, so it needs more proof.
      needed = 10;
      if (!(await this.#prober.until(hasMoved, lateLogMs)))
        throw new ScenarioStop(
          'bad-probe',
          'the probe does not write: it passed, but the database took no write',
          { fix: probeFixes.write },
        );
    }
    return null;
  }

  /** The server could make no write since `fromMs`. */
  requireNoPass(fromMs: number, why: string): void {
    if (this.#prober.hasPassedSince(fromMs))
      throw new ScenarioStop(
        'bad-probe',
        `the probe hides errors or does not write: it passed while ${why}`,
        { fix: this.#database.words.falsePassFix },
      );
  }

  /** Call this after a recovery. It breaks the connections of the server, and then stops the server. */
  async confirmRecovery(sinceFault: readonly ProbeRun[], maxWaitMs: number): Promise<void> {
    const prober = this.#prober;
    // A failover can lose a job, so the probe of a worker needs a time limit.
    const gaveUp = sinceFault.find(
      ({ exit }) =>
        exit === timeoutExits.curl || (exit === timeoutExits.timeout && !this.#server.mayBeWorker),
    );
    if (gaveUp !== undefined)
      throw new ScenarioStop(
        'not-decided',
        `a probe gave up by itself with exit ${gaveUp.exit}, so its request may still hang`,
        {
          fix: 'take the time limit out of the probe, such as -m of curl; only a worker, with --ready, may use `timeout`',
        },
      );
    // A hidden error would pass in about the time that it took during the fault.
    await cutAll(this.#stores, async () => {
      const { fromMs } = await prober.single(
        Math.min(maxWaitMs, findLongestMs(sinceFault.filter((one) => !hasFailed(one)))) + 500,
      );
      this.requireNoPass(fromMs, 'the database was out of reach');
    });
    await this.#server.stop();
    if ((await prober.single(findLongestMs(sinceFault.slice(-3)) + prober.patienceMs)).exit === 0)
      throw new ScenarioStop('bad-probe', 'the probe does not test the server: it also passes without it', {
        fix: 'send the request to $PORT, or wait until the worker has done the job',
      });
  }

  /** Restarts the server. Returns the blame for a probe that still fails, as one does that has used up a stock. */
  async tryNewServer(): Promise<ScenarioStop | null> {
    await this.#server.stop();
    if ((await this.#server.start()) !== null) return null;
    this.#readyAt = this.#server.output.size;
    const probe = await this.#probeWhileUp(firstProbeMs);
    const fix = `${this.#advise('later')}; the server must not depend on one node`;
    return hasFailed(probe)
      ? this.#blame(probe, 'the probe cannot be repeated, even with a new server', fix)
      : null;
  }

  /** A probe gets no blame for a server that has ended without a fault. */
  async requireServer(): Promise<void> {
    const crash = await this.#server.findCrash();
    if (crash !== null)
      throw new ScenarioStop('not-decided', `${crash} before the fault`, {
        errors: [findLastError(this.#server.output.read()) ?? []].flat(),
        fix: 'correct the server, and keep it in the foreground',
      });
  }

  /** Without a connection to the cluster, the server may be writing to the user's own database, so no further probe may follow. */
  async #requireConnection(first: ProbeRun): Promise<void> {
    const hasConnected = async (): Promise<boolean> =>
      (await Promise.all(this.#expected.map((store) => store.hasConnected()))).includes(true);
    if (await this.#prober.until(hasConnected, lateLogMs)) return;

    const { engine } = this.#expected[0]!;
    const isOtherStore = !this.#expected.includes(this.#database);
    const target = engine === null ? 'proxy' : `${isOtherStore ? `${engine.title} ` : ''}cluster`;
    const problem = `the server made no connection to the ${target}`;
    const fix = `${isOtherStore ? 'choose a probe that uses both stores; ' : ''}${adviseOnConnecting(engine)}`;
    if (first.exit === 0)
      throw new ScenarioStop('unconnected', `${problem}, although a probe passed`, { fix });
    const { message, details } = this.#blame(first, problem, adviseOnUnconnected(this.#readErrors(), fix));
    throw new ScenarioStop('unconnected', message, details);
  }

  /** The probe of a worker that has ended would wait in vain. */
  async #probeWhileUp(withinMs: number): Promise<ProbeRun> {
    const probe = await this.#prober.single(0);
    await this.#prober.until(() => probe.exit !== null || this.#server.exit !== null, withinMs);
    return probe;
  }

  #blame({ number, exit }: ProbeRun, problem: string, fix: string): ScenarioStop {
    const end =
      exit === null ? `was still running after ${formatDuration(firstProbeMs)}` : `ended with exit ${exit}`;
    const { ofServer, ofProbe } = this.#readErrors();
    return new ScenarioStop('bad-probe', `${problem}: probe ${number} ${end}`, {
      errors: [...new Set([ofServer, ofProbe])].filter((line) => line !== null),
      fix,
    });
  }

  #advise(moment: ProbeMoment): string {
    return adviseOnProbe(this.#readErrors(), moment, this.#database.words.tablesFix);
  }

  #readErrors(): ProbeErrors {
    const { failed, passed } = this.#prober.output;
    return {
      ofServer: findServerError(this.#server.output.read(this.#readyAt)),
      ofProbe: findLastError(failed, passed),
    };
  }
}

function cutAll([store, ...rest]: readonly DrilledDatabase[], work: () => Promise<void>): Promise<void> {
  return store === undefined ? work() : store.cutClients('reset', () => cutAll(rest, work));
}

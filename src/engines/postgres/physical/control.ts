/**
 * Controls one PostgreSQL server under streaming replication, for the supervisor (the process that manages the cluster).
 * A switchover from n1 to n2 calls `holdWrites(true)` on n1, `promote` on n2, and `follow('n2', …)` on the others. A standby
 * only reloads its settings for that. The old primary answers `restart`, and is rewound with pg_rewind before it starts.
 *
 * A standby's *source* is the node that it streams from. An *attached* server is the user's own, and is never reconfigured.
 */
import { existsSync, rmSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { pollUntil, within } from '../../../cluster/os/poll.ts';
import { assert } from '../../../lib/assert.ts';
import type { DroppedTail } from '../../../model/dropped-rows.ts';
import type { CopyReason } from '../../../replication/log/copy-reasons.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ServerStatus } from '../../../replication/single-leader/servers/status.ts';
import { identify, killIdentity } from '../../../cluster/os/process-identity.ts';
import type { ServerNode, ServerView } from '../../../cluster/servers/server.ts';
import type { FailoverSteps, LeaderControl, TailReader } from '../../../cluster/servers/leader-control.ts';
import { awaitPgCondition, buildPgControlEndpoint, reloadPgConfig, writePgConfig } from '../config.ts';
import { PgLine } from '../connection.ts';
import { digestPgTables } from '../contents.ts';
import { pgNodeRole, writePgFile } from '../data-dir.ts';
import { flushWal, readOldestWal, readPgFacts } from '../wal-point.ts';
import { PhysicalProbe } from './probe.ts';
import {
  listPhysicalSettings,
  locateResignation,
  locateStandbySignal,
  readStandbyPlan,
  writeStandbyPlan,
} from './settings.ts';
import { askPgSource } from './source.ts';
import { reserveTimelines } from './timelines.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import type { BaselineControl } from '../../../cluster/servers/baseline-control.ts';
import { preparePgCopy } from '../baseline.ts';
import { createTemplateReset } from './templates.ts';
import type { ServerPace } from '../../../cluster/servers/lagging.ts';
import { readDatabaseFacts } from './tail/fork-catalog.ts';
import { readWalTail, waitsForStandbys } from './tail/wal-tail.ts';
import { fitStandbySlots } from './slots.ts';
import type { PgSuspectRead } from '../../../wire/postgres/reads/repeatable.ts';
import type { Repeated } from '../../../wire/reads/read.ts';
import { PgReadRepeater } from './read-repeater.ts';
import { withProcesses } from '../../../cluster/os/process-view.ts';

const clients = `pg_stat_activity where backend_type = 'client backend' and usename <> '${pgNodeRole}'`;
/** The time that running transactions get to end before a switchover closes their connections. */
const drainMs = 500;
/** The time between two questions to a source that sends no WAL. */
const checkMs = 1000;

export class PhysicalControl implements LeaderControl {
  readonly steps: FailoverSteps | undefined;
  readonly baseline: BaselineControl;
  readonly #view: ServerView;
  readonly #lines: Readonly<Record<'probe' | 'digest' | 'steps', PgLine>>;
  readonly #probe: PhysicalProbe;
  readonly #repeater: PgReadRepeater;
  #started: ServerNode | null = null;
  #source: NodeId | null = null;
  /** The stage of `#holdWrites`, which `configure` turns into settings. */
  #hold: 'read-only' | 'closed' | null = null;
  readonly #reloads = new SerialQueue();
  #applyDelay: ServerPace['applyDelay'];
  #keys = 0;
  /** Why this standby can never catch up with `#source`, and needs a new base backup. `#checkSource` finds it. */
  #copyReason: CopyReason | undefined;
  /** Caches `#explainPause` for one replay position, so that each probe need not read the log. */
  #pause: { readonly applied: number; readonly reason: string | null } | null = null;
  #nextCheck = performance.now() + checkMs;

  constructor(view: ServerView) {
    const endpoint = buildPgControlEndpoint(view);
    this.#view = view;
    this.#lines = { probe: new PgLine(endpoint), digest: new PgLine(endpoint), steps: new PgLine(endpoint) };
    this.#probe = new PhysicalProbe(view, this.#lines.probe);
    this.#repeater = new PgReadRepeater(endpoint);
    this.baseline = {
      prepareCopy: () => preparePgCopy(this.#lines.steps),
      inPlace: createTemplateReset(this.#lines.steps, view.endpoint.database!),
    };
    this.steps = view.isAttached
      ? undefined
      : {
          detach: () => this.#detach(),
          promote: (taken) => this.#promote(taken),
          follow: (source, isForked) => this.#follow(source, isForked),
          holdWrites: (isHeld) => this.#holdWrites(isHeld),
          resign: () => this.#resign(),
        };
  }

  async status(): Promise<ServerStatus> {
    const { isPaused, ...read } = await this.#probe.read();
    const keys = this.#view.isAttached ? -1 : this.#keys;
    const status = {
      ...read,
      keys,
      ...(isPaused && { isApplyPaused: true, ...(await this.#explainPause(read.applied)) }),
    };
    if (status.source !== null && !status.hearsSource) void this.#checkSource(status.source, status);
    if (this.#copyReason === undefined) return status;
    // To get its copy, a standby reports no source. The supervisor then calls `follow`, which asks for a restart.
    const logGoneAt = this.#copyReason === 'logGone' && { logGoneAt: this.#source! };
    return { ...status, source: null, hearsSource: false, ...logGoneAt };
  }

  async begin(node: ServerNode): Promise<void> {
    this.#started = node;
    this.#source = readStandbyPlan(node.dir).source;
    const hasResigned = existsSync(locateResignation(node.dir));
    rmSync(locateResignation(node.dir), { force: true });
    // A kill has interrupted its promotion.
    if (node.leads && node.source === null && !hasResigned && !(await this.#probe.read()).leads)
      await this.#promote([]);
  }

  async configure(): Promise<void> {
    if (this.#view.isAttached) return;
    await this.#reloads.run(async () => {
      const { applyDelay } = this.#view.readSetting();
      // A shorter delay must not let writes through before the pause.
      if (applyDelay === 'paused') await this.#paceReplay(applyDelay);
      const settings = {
        ...listPhysicalSettings(this.#node, this.#source),
        ...(this.#hold !== null && { default_transaction_read_only: 'on' }),
        ...(typeof applyDelay === 'number' && { recovery_min_apply_delay: applyDelay }),
      };
      await reloadPgConfig(this.#lines.steps, writePgConfig(this.#node, settings, this.#hold !== 'closed'));
      await this.#paceReplay(applyDelay);
      await fitStandbySlots(this.#lines.steps, this.#view);
    });
  }

  async digest(): Promise<{ readonly value: string; readonly keys: number }> {
    return await digestPgTables(
      await this.#lines.digest.connect(),
      (keys) => (this.#keys = keys),
      this.#view.endpoint.database,
    );
  }

  /** On an old primary after a failover: reads the commits in its WAL after the offset `fork`, which the primary `next` lacks. */
  openTail(last: ServerStatus, fork: number, next: PhysicalControl): TailReader {
    // Decoding needs the catalog. It is read from `next` at once, because a test may drop tables before `read` is called.
    const line = new PgLine(buildPgControlEndpoint(next.#view));
    const facts = within(line.connect().then(readDatabaseFacts), 10_000)
      .catch(() => null)
      .finally(() => line.close());
    const reader = {
      // True until `read` finds a setting that lets a commit end without the synchronous standbys.
      waitsForFollowers: true,
      read: async (): Promise<DroppedTail> => {
        reader.waitsForFollowers &&= waitsForStandbys(this.#node, (await facts) ?? []);
        return await readWalTail(this.#node, last, fork, facts);
      },
    };
    return reader;
  }

  repeatRead(read: PgSuspectRead): Promise<Repeated> {
    return this.#repeater.repeat(read);
  }

  close(): void {
    this.#repeater.close();
    for (const line of Object.values(this.#lines)) line.close();
  }

  get #node(): ServerNode {
    assert(this.#started !== null, 'a server is configured only after `begin`');
    return this.#started;
  }

  /**
   * Tells two kinds of paused replay apart, which only the server's log can do. A standby pauses by itself if a setting
   * such as `max_connections` is lower than on its primary. A promotion would shut it down, so it counts as `stopped`.
   * After `pg_wal_replay_pause()` it can still lead, so it stays a candidate for a failover.
   */
  async #explainPause(applied: number): Promise<Pick<ServerStatus, 'stopped' | 'needsSkip' | 'manualFix'>> {
    const manualFix = 'the log of the server says why';
    if (this.#view.isAttached)
      return { stopped: `has paused its replay; ${manualFix}`, needsSkip: false, manualFix };
    if (this.#started !== null && this.#pause?.applied !== applied) {
      const log = await readFile(this.#started.logFile, 'utf8').catch(() => '');
      const ofThisStart = log.slice(Math.max(0, log.lastIndexOf('starting PostgreSQL')));
      const [, own, needed] = /(\w+ = \d+) is a lower setting .* value was (\d+)/.exec(ofThisStart) ?? [];
      const reason = `has paused its replay: it has ${own}, and the leader ${needed}. A new copy takes over a limit of ALTER SYSTEM, but none of --config`;
      this.#pause = { applied, reason: own === undefined ? null : reason };
    }
    return { stopped: this.#pause?.reason ?? null };
  }

  /** Puts a delay or a pause of the replay into force. It acts only on a change, so that a user's own pause stays. */
  async #paceReplay(applyDelay: ServerPace['applyDelay']): Promise<void> {
    if (applyDelay === this.#applyDelay) return;
    const line = this.#lines.steps;
    // The startup process, which replays, gets the postmaster's SIGHUP later than this connection. So signal it now.
    const [row] = await line.query("select pid from pg_stat_activity where backend_type = 'startup'");
    if (row !== undefined) await signalBackend(Number(row['pid']), 'SIGHUP');
    if (applyDelay === 'paused' || this.#applyDelay === 'paused')
      await line.query(
        `select pg_wal_replay_${applyDelay === 'paused' ? 'pause' : 'resume'}() where pg_is_in_recovery()`,
      );
    this.#applyDelay = applyDelay;
  }

  async #setSource(source: NodeId | null): Promise<void> {
    this.#source = source;
    this.#copyReason = undefined;
    writeStandbyPlan(this.#node.dir, { source, repair: null });
    await this.configure();
  }

  async #detach(): Promise<void> {
    await this.#setSource(null);
    const hasStopped = "not exists (select from pg_stat_activity where backend_type = 'walreceiver')";
    await awaitPgCondition(this.#lines.steps, hasStopped, 'stop its WAL receiver', () =>
      this.#endWaitingReceiver(),
    );
  }

  /**
   * A receiver whose source has no more WAL on its timeline waits, and no change of the settings ends it. SIGTERM is how
   * PostgreSQL itself ends a receiver: `pg_terminate_backend` reaches only the processes of clients.
   */
  async #endWaitingReceiver(): Promise<void> {
    const [waiting] = await this.#lines.steps.query<{ pid: string }>(
      "select pid from pg_stat_wal_receiver where status = 'waiting'",
    );
    if (waiting !== undefined) await signalBackend(Number(waiting.pid), 'SIGTERM');
  }

  #resign(): Promise<'restart'> {
    const { dir } = this.#node;
    for (const file of [locateStandbySignal(dir), locateResignation(dir)]) writePgFile(dir, file, '');
    return Promise.resolve('restart');
  }

  async #promote(taken: readonly string[]): Promise<void> {
    await this.#detach();
    reserveTimelines(this.#node.dir, taken);
    await this.#lines.steps.query('select pg_promote(false) where pg_is_in_recovery()');
    await awaitPgCondition(this.#lines.steps, 'not pg_is_in_recovery()', 'end its recovery');
    await this.#reloads.run(() => fitStandbySlots(this.#lines.steps, this.#view));
  }

  /** `isForked`: this server has WAL that `source` lacks. `#copyReason` counts only if `source` is still the same. */
  async #follow(source: NodeId, isForked: boolean): Promise<'done' | 'restart'> {
    const { leads } = await this.#probe.read();
    const why = source === this.#source ? this.#copyReason : undefined;
    if (!leads && !isForked && why === undefined) {
      await this.#setSource(source);
      return 'done';
    }
    // A primary writes a checkpoint when it stops, so its log forks even in a switchover.
    writeStandbyPlan(this.#node.dir, { source, repair: why === undefined ? 'rewind' : 'copy', why });
    return 'restart';
  }

  /**
   * Stops the writes of a primary for a switchover, or with false resumes them. A read-only default is not enough, because
   * a client can override it, so pg_hba.conf then locks clients out. That looks like a wrong login, so the proxy first
   * stops admitting new clients.
   */
  async #holdWrites(isHeld: boolean): Promise<void> {
    const line = this.#lines.steps;
    if (isHeld) await this.#node.admitClients(false);
    this.#hold = isHeld ? 'read-only' : null;
    await this.configure();
    if (!isHeld) return await this.#node.admitClients(true);

    // Stage `read-only`: transactions that have written get a moment to end.
    await this.#awaitEarlierLogins();
    const isDrained = async (): Promise<boolean> =>
      (await line.query(`select from ${clients} and backend_xid is not null`)).length === 0;
    await pollUntil(isDrained, { pauseMs: 10, withinMs: drainMs });

    // Stage `closed`: no client can log in, and the remaining ones are disconnected.
    this.#hold = 'closed';
    await this.configure();
    await awaitPgCondition(
      line,
      `(select count(pg_terminate_backend(pid)) from ${clients}) = 0`,
      'close the connections of its clients',
    );
    await line.query(flushWal);
  }

  /**
   * Waits until the server has accepted all earlier connections, by opening one more: it accepts them in order. A
   * connection logs in under the pg_hba.conf that was in force when it was accepted.
   */
  async #awaitEarlierLogins(): Promise<void> {
    const last = new PgLine(buildPgControlEndpoint(this.#view));
    // A refusal, such as "too many clients", proves the same.
    await last.connect().catch(() => {});
    last.close();
  }

  /** Sets `#copyReason`. A standby retries for ever if its source has removed WAL that it needs, or is of another `initdb`. */
  async #checkSource(source: NodeId, { branch, received }: ServerStatus): Promise<void> {
    const node = this.#started;
    if (
      node === null ||
      this.#view.isAttached ||
      performance.now() < this.#nextCheck ||
      !node.reaches(source)
    )
      return;
    // No second check starts while this one runs.
    this.#nextCheck = Infinity;
    const signal = AbortSignal.any([node.signal, AbortSignal.timeout(20_000)]);
    const reason = await askPgSource(
      node,
      source,
      async (connection): Promise<CopyReason | undefined> => {
        const { system } = await readPgFacts(connection);
        const hasSameSystemId = branch!.endsWith(`@${system}`);
        if (hasSameSystemId) return (await readOldestWal(connection)) > received ? 'logGone' : undefined;
        // A copy would discard this standby's own data, which `rejoin=refuse` forbids.
        return node.readSetting().options['rejoin'] === 'refuse' ? undefined : 'unrelated';
      },
      signal,
    ).catch(() => this.#copyReason);
    if (source === this.#source) this.#copyReason = reason;
    this.#nextCheck = performance.now() + checkMs;
  }
}

function signalBackend(pid: number, signal: NodeJS.Signals): Promise<void> {
  return withProcesses(() => {
    const backend = identify(pid);
    if (backend !== null) killIdentity(backend, signal);
  });
}

/**
 * Reads the data of database servers for one `replab diff`, with the place in the log at which each was read.
 * On SQL servers, `skipEqualRows` first compares checksums, so that `read` fetches only the rows that may differ.
 * All reads share one deadline, and a server that has failed is not asked again.
 */
import { assert } from '../../../lib/assert.ts';
import { longestTimerMs } from '../../../lib/duration.ts';
import type { NodeView } from '../../../model/snapshot.ts';
import type { LogPoint } from '../../../replication/log/log-point.ts';
import { hasErrorCode, ReplabError } from '../../control/errors/errors.ts';
import type { Driver, EngineContents } from '../../servers/driver.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import type { Patience } from '../engine-access.ts';
import { explainUnread } from '../exchange-errors.ts';
import { askServer } from './drivers.ts';
import { planReads, type ReadPlan, type ScanServer } from './plan-reads.ts';

/** A read may take this share of the time that is left, so that a slow server leaves some for the rest. */
const readShare = 0.9;

export interface ServerRead extends EngineContents, Pick<ReadPlan, 'skipped'> {
  readonly view: NodeView;
  readonly leads: boolean;
  /** The log did not grow during the read, so the fetched contents are exactly those at `point`. */
  readonly isStill: boolean;
  /** The end of the log just before the checksums. Null if the read leaves out no row. */
  readonly summedAt: LogPoint | null;
}

export class ServerReader {
  readonly #cluster: ClusterConnection;
  readonly #signal: AbortSignal | undefined;
  readonly #endMs: number;
  readonly #failures = new Map<NodeView, string>();
  readonly #summedAt = new Map<NodeView, LogPoint | null>();
  #plan: ReadPlan | null = null;

  constructor(cluster: ClusterConnection, { withinMs, signal }: Patience) {
    this.#cluster = cluster;
    this.#signal = signal;
    this.#endMs = performance.now() + withinMs;
  }

  get leftMs(): number {
    return this.#endMs - performance.now();
  }

  get skipsRows(): boolean {
    return this.#plan !== null;
  }

  /** On SQL servers, later reads leave out the rows whose checksums are now equal on all running nodes. */
  async skipEqualRows(views: readonly NodeView[], needsKeys: boolean): Promise<void> {
    if (!this.#cluster.kind.descriptor.accepted.operations.includes('sql')) return;
    const servers = views.filter(({ state }) => state === 'running').map((view) => this.#scan(view));
    this.#plan = await planReads(servers, needsKeys);
  }

  /** A string says why the server cannot be read. */
  read(view: NodeView): Promise<ServerRead | string> {
    const { attached, kind } = this.#cluster;
    const plan = this.#plan;
    return this.#ask(view, async (driver) => {
      const { point: before, leads } = await driver.locate();
      assert(driver.readContents !== undefined, 'a server without revisions shows its contents');
      const contents = await driver.readContents(attached !== undefined, plan?.readTable);
      if (contents.point === null && kind.rules.hasCommonLog) return 'it has no data yet';
      return {
        ...contents,
        view,
        leads,
        isStill: before?.offset === contents.point?.offset,
        summedAt: plan && (this.#summedAt.get(view) ?? null),
        skipped: plan?.skipped ?? { keys: 0, rows: 0 },
      };
    });
  }

  /** The function by which `planReads` visits the tables of one server. Its first call notes the end of the log. */
  #scan(view: NodeView): ScanServer {
    return async (visit) => {
      await this.#ask(view, async (driver) => {
        if (!this.#summedAt.has(view)) this.#summedAt.set(view, (await driver.locate()).point);
        const withinMs = Math.min(Math.max(1, Math.ceil(this.leftMs)), longestTimerMs);
        await driver.scanTables?.({ isAttached: this.#cluster.attached !== undefined, withinMs, visit });
      });
      return !this.#failures.has(view);
    };
  }

  async #ask<T>(view: NodeView, use: (driver: Driver) => Promise<T | string>): Promise<T | string> {
    const patience = { withinMs: this.leftMs * readShare, signal: this.#signal };
    const result =
      this.#failures.get(view) ?? (await askServer(this.#cluster, view, use, patience).catch(explainFailure));
    if (typeof result === 'string') this.#failures.set(view, result);
    return result;
  }
}

function explainFailure(error: unknown): string {
  if (hasErrorCode(error, 'interrupted', 'terminated') || !(error instanceof ReplabError)) throw error;
  return explainUnread(error);
}

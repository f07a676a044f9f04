import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { findsCommits, formatEngineFlags } from '../../../cluster/servers/engine-lists.ts';
import { databases } from '../../../engines/engines.ts';
import { replabEngine } from '../../../engines/replab/replab.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { count } from '../../../lib/text.ts';
import type { TrapDelay, TrapManner, TrapView } from '../../../model/commit.ts';
import { mayChangeData } from '../../../statements/effects.ts';
import { SnapshotPlan } from './traces/snapshot-plan.ts';
import { listPositions, listSent, locateTrap, type TracedRun, type TrapSite } from './traces/traced-run.ts';
import { deriveLimitMs, describeEnd } from '../program/captured-run.ts';
import { watchCluster, type UnreachedStore } from '../stores/unreached-store.ts';
import type { Judge } from './judges.ts';
import type { SweepOptions } from './options.ts';
import { toLossEffect, type Target } from './plan.ts';
import type { CleanRun } from './result.ts';
import { pickTraces, runTraced, type WatchedRun } from './runner.ts';
import { hasStartupPhase } from './startup.ts';
import type { SweptProgram } from './swept-program.ts';
import { noSnapshots } from './tracing.ts';

interface JobParts {
  /** One for each store. */
  readonly clusters: readonly ClusterConnection[];
  readonly swept: SweptProgram;
  readonly options: SweepOptions;
  readonly judge: Judge;
  noteRun(run: WatchedRun): void;
}

type SweptTrap = Target['trap'] & TrapManner & { readonly delay?: TrapDelay };

export interface SprungTrap {
  readonly run: WatchedRun;
  /** Undefined: the program has ended the trap. */
  readonly trap: TrapView | undefined;
  readonly site: TrapSite | null;
}

/** The runs on one cluster, or on one pair with `--with`. Each job has its own clean runs, because `--setup` may give each cluster other ids and times. */
export class SweepJob {
  readonly parts: JobParts;
  readonly clean: WatchedRun[] = [];
  readonly cleanRuns: CleanRun[] = [];
  /** False once the program has failed in a clean run in which it had to wait for snapshots. */
  maySnapshot = true;
  /** Set if the server has failed at its first start, or in the first run, without a connection to this store. */
  #unreached: UnreachedStore | null = null;

  constructor(parts: JobParts) {
    this.parts = parts;
  }

  /** The server commits before the command begins. It is known after the clean runs. */
  get hasStartupPhase(): boolean {
    return hasStartupPhase(this.clean[1]!.traces);
  }

  async reset(): Promise<void> {
    await this.parts.swept.reset(this.parts.clusters);
  }

  /** Runs the program on the present data. `delayMs`: a trap may add so much to its time. */
  async run(snapshots?: 'always' | 'after-trap', delayMs = 0): Promise<WatchedRun> {
    const { clusters, swept, options, judge, noteRun } = this.parts;
    const limitMs =
      options.timeout ??
      (this.clean.length < 2 ? null : deriveLimitMs(this.clean.map(({ program }) => program)));
    const clean = snapshots === 'after-trap' ? this.clean : undefined;
    const starts = snapshots && this.maySnapshot ? (judge.starts ?? []) : [];
    const plans = starts.map((start, at) => new SnapshotPlan(start, clean && pickTraces(clean, at)));
    const run = await runTraced(clusters, swept, {
      limitMs,
      delayMs,
      mayOutlastCommand: delayMs > 0 && options.serve !== null,
      plans,
      caches: judge.caches ?? [],
      readsDataAfterStartup: clean !== undefined && judge.starts !== undefined && this.hasStartupPhase,
    });
    noteRun(run);
    return run;
  }

  async runTrapped(
    storeIndex: number,
    rule: SweptTrap,
    mayRepeat = this.parts.options['keep-server'],
  ): Promise<SprungTrap> {
    const cluster = this.parts.clusters[storeIndex]!;
    await this.reset();
    const effect = toLossEffect(rule.effect);
    const fault = await cluster.request('fault', { fault: { kind: 'trap', ...rule, effect } });
    const run = await this.run('after-trap', rule.delay?.maxMs);
    // The proxy gives the state of a trap, so no new probe is needed.
    const trap = (await cluster.recentSnapshot()).faults.find(({ id }) => id === fault.id)?.trap;
    // The reset may end a kept server only after the run has begun. Such a run has not tried its trap.
    if (mayRepeat && run.program.crash !== undefined && trap?.fired === null)
      return this.runTrapped(storeIndex, rule, false);
    return {
      run,
      trap,
      site: locateTrap(run.traces[storeIndex]!, pickTraces(this.clean, storeIndex), effect === 'lose-reply'),
    };
  }

  /** Says why the sweep cannot go on; null if it can. */
  async runClean(mayRepeat = this.parts.options['keep-server']): Promise<string | null> {
    const { clusters, swept, options, judge } = this.parts;
    const isFirst = this.clean.length === 0;
    if (!isFirst) await this.reset();
    const unready = await this.#measureStartup();
    const incarnations = clusters.map((cluster) => cluster.incarnation());
    // A server with a lazy pool gets ready, and fails only at its first request.
    const stores = isFirst && swept.startsServer ? await awaitAll(clusters.map(watchCluster)) : [];
    const run = unready ?? (await this.run('always'));
    const { program, commits } = run;
    if (unready === null && program.crash !== undefined)
      this.#unreached ??= await swept.findUnreached(stores);
    const mayBlameReset = mayRepeat && program.crash !== undefined;
    if (program.exit !== 0 && (mayBlameReset || run.traces.some(({ snapshots }) => snapshots.length > 0))) {
      this.maySnapshot &&= mayBlameReset;
      if (isFirst) await this.reset();
      return this.runClean(false);
    }
    const { verify } = program.exit === 0 ? await judge.learn(run) : {};
    this.clean.push(run);
    this.cleanRuns.push({ program, commits: commits.length, ...(verify && { verify }) });
    const blame = (what: string, advice: string): string =>
      isFirst
        ? `${what} in the clean run. ${advice}`
        : `${what} in the second clean run, unlike in the first. Does it keep state outside the database?`;
    const engineHint = options.engine === null ? ` ${describeServerChoice()}` : '';
    const jobsHint =
      options.jobs > 1
        ? ' With --jobs, its copies must not share a port or a file; REPLAB_JOB has the number of each.'
        : '';
    const keptHint =
      options['keep-server'] && options.serve !== null
        ? ' With --keep-server, each run finds the connections of the server closed; --before-each can wait until it has new ones.'
        : '';
    const { crash } = program;
    if (program.exit !== 0 && this.#unreached !== null) {
      const { name, advice } = this.#unreached;
      const end = `${describeEnd(program)}${crash === undefined ? '' : `, and ${crash}`}`;
      return `The server made no connection to the ${name}. In the clean run, the program ${end}. ${advice} It has to pass under \`replab run\` first.${engineHint}${jobsHint}`;
    }
    if (program.exit !== 0 && crash !== undefined)
      return `The program ${describeEnd(program)} in a clean run, and ${crash}. It has to pass under \`replab run\` first.${jobsHint}`;
    if (program.exit !== 0)
      return (
        blame(
          `The program ${describeEnd(program)}`,
          `It has to pass under \`replab run\` first.${engineHint}`,
        ) +
        jobsHint +
        keptHint
      );
    if (clusters.some((cluster, at) => cluster.incarnation() !== incarnations[at]))
      return 'The program resets its cluster, which would end each trap. Sweep one scenario without `reset`.';
    if (commits.length === 0)
      return blame(
        'replab saw no commit of the program',
        explainIdleRun(run.traces[0]!, clusters[0]!) ?? 'It connected, but only read.',
      );
    if (verify !== undefined && verify.exit !== 0)
      return blame(`--verify ${describeEnd(verify)}`, 'It has to accept the data of a clean run.');
    return null;
  }

  /**
   * Starts the server once without the command, to learn its startup commits. A clean run cannot do that: the wait would make
   * it longer than the other runs, so that only it might see a periodic job. Returns the run if the server did not get ready.
   */
  async #measureStartup(): Promise<WatchedRun | null> {
    const { clusters, swept, options } = this.parts;
    if (!swept.startsServer || swept.startup.isMeasured) return null;
    const stores = await awaitAll(clusters.map(watchCluster));
    const run = await runTraced(clusters, swept, {
      ...noSnapshots,
      limitMs: options.timeout,
      argv: ['true'],
    });
    const { unready, crash } = run.program;
    if ((unready ?? crash) !== undefined) this.#unreached = await swept.findUnreached(stores);
    if (unready !== undefined) return run;
    await this.reset();
    return null;
  }
}

/** Says why a trace has no commit; null if the program has only read. */
export function explainIdleRun(run: TracedRun, { kind }: ClusterConnection): string | null {
  const sent = listSent(run);
  const advice = 'A trap needs a commit, so let the test commit, and delete its data afterwards.';
  const schemaChanges = listPositions(run, 'schema').length;
  if (listPositions(run, 'rollback').length > 0) return `It rolled back all its writes. ${advice}`;
  if (schemaChanges > 0)
    return `It made ${count(schemaChanges, 'change')} of the schema, which a sweep does not try.`;
  if (sent.some((one) => mayChangeData(one) && one.kind !== 'call'))
    return `Its writes were rolled back, failed or changed nothing. ${advice}`;
  return sent.length > 0
    ? null
    : `Does it connect to ${kind.engine.variables.url}? If it reads other variables, map them with \`env\`. Commands of replab count only with --as-app.`;
}

function describeServerChoice(): string {
  const servers = databases.filter(findsCommits);
  // The built-in nodes speak a part of that protocol.
  const titles = servers.map(({ title, wire }) => (wire === replabEngine.wire ? `a full ${title}` : title));
  return `If it needs ${titles.join(' or ')}, add ${formatEngineFlags(servers)}.`;
}

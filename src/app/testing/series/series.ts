/** A series is a sweep or a drill: many trials of one program, spread over the clusters of `--jobs`. */
import { resolve } from 'node:path';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import {
  exitCodeOf,
  hasErrorCode,
  ReplabError,
  summarizeError,
  toReplabError,
  usageError,
} from '../../../cluster/control/errors/errors.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import { writeOutput } from '../../../cluster/user-files/replace.ts';
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import type { Context } from '../../cli/command.ts';
import type { DatabaseGuard } from '../../commands/clusters/guard-database.ts';
import type { PageRun } from '../../report/page/page-data.ts';
import type { ProgramSetting } from '../program/captured-run.ts';
import { nameSecondCluster } from '../../commands/clusters/second-store.ts';
import type { ProgramOptions, TestedProgram } from '../program/tested-program.ts';
import type { StoresRequest, PrepareData, ProgramCluster, ProgramStores } from '../stores/program-cluster.ts';

export interface SeriesOptions extends ProgramOptions {
  readonly jobs: number;
  readonly junit: string | null;
}

/** As `PrepareData`, for the cluster of one job. */
type PrepareJob = (jobIndex: number, ...data: Parameters<PrepareData>) => Promise<void>;

interface SeriesResult {
  readonly runs: readonly unknown[];
  readonly doubts: Set<string>;
  readonly warnings: string[];
}

interface SeriesParts<Stores> {
  readonly context: Context;
  readonly program: TestedProgram;
  readonly name: 'sweep' | 'drill';
  readonly options: SeriesOptions;
  readonly result: SeriesResult;
  /** Starts the stores of one job. */
  readonly startStores: (request: StoresRequest) => Promise<Stores>;
}

/** Owns the clusters of a series, and keeps a signal or a failed file from hiding its result. */
export class Series<Stores extends ProgramStores = ProgramCluster> {
  /** One for each job. */
  readonly clusters: Stores[] = [];
  /** Ends all work of the series. */
  readonly signal: AbortSignal;
  readonly #context: Context;
  readonly #guard: DatabaseGuard;
  readonly #startStores: SeriesParts<Stores>['startStores'];
  readonly #name: string;
  readonly #options: SeriesOptions;
  readonly #result: SeriesResult;
  readonly #clusterNames: readonly string[];
  readonly #stop = new AbortController();
  #interrupted: ExitCode | null = null;
  #unwritten: ExitCode | null = null;
  #giveSignalsBack: (() => void) | undefined;

  /** Throws `usage`. */
  constructor({ context, program, name, options, result, startStores }: SeriesParts<Stores>) {
    this.#context = context;
    this.#guard = program.guard;
    this.#startStores = startStores;
    this.#name = name;
    this.#options = options;
    this.#result = result;
    this.signal = AbortSignal.any([context.signal, this.#stop.signal]);
    if (options.jobs > 1 && options.port !== null)
      throw usageError(name, '--jobs starts several clusters, which cannot share one --port.');
    this.#clusterNames = Array.from({ length: options.jobs }, (_, at) =>
      at === 0 ? program.clusterName : `${program.clusterName}-${at + 1}`,
    );
    const seconds = options.with === null ? [] : this.#clusterNames.map(nameSecondCluster);
    const taken = [...this.#clusterNames, ...seconds].find(
      (one) => readRecord(clusterDir(context.root, one)).type === 'record',
    );
    if (taken !== undefined)
      throw usageError(
        name,
        `The cluster ${taken} exists, and a ${name} would erase its data. Leave out -c, or give a new name.`,
      );
  }

  readonly hidePasswords = (text: string): string =>
    this.clusters.reduce((rest, one) => one.hidePasswords(rest), text);

  /** The setting of the programs of the job with this index. */
  buildSetting(at: number, dir: string, variables: Variables): ProgramSetting {
    return { variables: { ...variables, REPLAB_JOB: String(at + 1) }, dir, signal: this.signal };
  }

  /** Call `end` also if this fails. */
  start(prepareJob: PrepareJob): Promise<void> {
    return this.#startTogether(Infinity, prepareJob);
  }

  /** As `start`, but may leave the jobs beyond `max` to `startNext`. */
  startFirst(max: number): Promise<void> {
    return this.#startTogether(max);
  }

  /** Adds the cluster of the next job. Returns false if each job has one, or if `stop` ends the start. */
  async startNext(stop: AbortSignal): Promise<boolean> {
    const name = this.#clusterNames[this.clusters.length];
    if (name === undefined || stop.aborted) return false;
    try {
      this.clusters.push(await this.#startStores({ name, stop }));
      return true;
    } catch (error) {
      if (stop.aborted) return false;
      throw error;
    }
  }

  async #startTogether(max: number, prepareJob?: PrepareJob): Promise<void> {
    const names = this.#clusterNames;
    const start = async (name: string, at: number): Promise<void> =>
      void this.clusters.push(await this.#startStores({ name, prepare: prepareJob?.bind(null, at) }));
    // A set-up may build the program, so it must run beside neither another nor a server.
    if (this.#options.setup === null) await awaitAll(names.slice(0, max).map(start));
    else for (const [at, name] of names.entries()) await start(name, at);
    // The set-up writes straight to the terminal, so its last line may lack a newline.
    if (this.#options.setup !== null) this.#context.show(() => '');
    this.clusters.sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
  }

  /** A series can take minutes, so a signal or an error ends it with the runs that it has. */
  async run(work: () => Promise<unknown>): Promise<void> {
    // The signals stay until `end`, or a second one would add an error to the result.
    this.#giveSignalsBack = this.#context.takeSignals((name) => {
      this.#interrupted ??= name === 'SIGINT' ? exitCodes.interrupted : exitCodes.terminated;
      this.#stop.abort();
    });
    try {
      await work();
    } catch (error) {
      const { doubts, runs } = this.#result;
      this.#context.signal.throwIfAborted();
      if (hasErrorCode(error, 'before-each-failed')) this.#guard.explainClosedPorts();
      if (this.signal.aborted) doubts.add(`A signal interrupted the ${this.#name}.`);
      else if (hasErrorCode(error, 'supervisor-gone', 'stopping'))
        doubts.add(`The cluster went down during the ${this.#name}.`);
      else if (error instanceof ReplabError && runs.length > 0)
        doubts.add(`The ${this.#name} ended early. ${summarizeError(error)}`);
      else throw error;
    }
  }

  /** Writes the files of `--junit` and `--report`. Returns the paths of the pages that it has written. */
  async writeFiles(
    main: Stores,
    formatJunit: () => string,
    buildPage: () => Partial<PageRun>,
  ): Promise<readonly string[]> {
    const { junit, report } = this.#options;
    if (junit !== null)
      await this.#writeOrWarn(() =>
        writeOutput(this.#name, junit, 'JUnit report', formatJunit(), this.signal),
      );
    const pages: string[] = [];
    for (const file of report)
      if (await this.#writeOrWarn(() => main.writePage(file, buildPage()))) pages.push(resolve(file));
    return pages;
  }

  /** Carries out `--accept`. */
  async accept(isComplete: boolean, save: () => unknown): Promise<void> {
    if (!this.#options.accept) return;
    if (isComplete) await this.#writeOrWarn(save);
    else
      this.#result.warnings.push(`--accept has changed nothing, because the ${this.#name} is not complete.`);
  }

  /** A file that fails becomes a warning. Returns whether `write` has succeeded. */
  async #writeOrWarn(write: () => unknown): Promise<boolean> {
    try {
      await write();
      return true;
    } catch (thrown) {
      this.#context.signal.throwIfAborted();
      const error = toReplabError(thrown);
      this.#result.warnings.push(`replab did not write all files. ${summarizeError(error)}`);
      this.#unwritten ??= exitCodeOf(error);
      return false;
    }
  }

  chooseExit(conclusion: 'ok' | 'violated' | 'inconclusive'): ExitCode {
    return this.#interrupted ?? (conclusion === 'ok' ? this.#unwritten : null) ?? exitCodes[conclusion];
  }

  async end(): Promise<void> {
    await awaitAll(this.clusters.map((one) => one.end())).finally(this.#giveSignalsBack);
  }
}

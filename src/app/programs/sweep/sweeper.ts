import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { count } from '../../../lib/text.ts';
import type { Commit, CommitList, TrapView } from '../../../model/commit.ts';
import type { ProgramHost } from '../host.ts';
import type { SweepOptions } from './options.ts';
import {
  deriveLimitMs,
  describeEnd,
  runCaptured,
  type CapturedRun,
  type ProgramSetting,
} from './captured-run.ts';
import type { Judge } from './judges.ts';
import { countMatches, planSweep, type Plan, type Target } from './plan.ts';
import { isFinding, listRunDoubts, type RunJudgement, type SweepResult, type TrappedRun } from './result.ts';
import { nameRun } from './sweep-text.ts';

interface SweepParts {
  readonly host: ProgramHost;
  readonly cluster: ClusterConnection;
  readonly command: readonly string[];
  readonly options: SweepOptions;
  readonly setting: ProgramSetting;
  readonly judge: Judge;
}

interface ListedRun extends CommitList {
  readonly program: CapturedRun;
}

/** Runs the program cleanly and then with each trap, and writes what it sees into a result. */
export class Sweeper {
  readonly #parts: SweepParts;
  readonly #result: SweepResult;
  readonly #clean: ListedRun[] = [];

  constructor(parts: SweepParts, result: SweepResult) {
    this.#parts = parts;
    this.#result = result;
  }

  async sweep(): Promise<void> {
    const { host, options, judge } = this.#parts;
    const { runs, doubts } = this.#result;
    const obstacle = (await this.#runClean(1)) ?? (await this.#runClean(2));
    if (obstacle !== null) return void doubts.add(obstacle);
    const { targets, commits } = this.#plan();
    try {
      for (const target of targets) {
        const found = runs.filter(isFinding).length;
        if (found > 0 && options['leave-up']) break;
        const name = nameRun({ target, statement: target.commit.statement }, commits);
        host.progress(`run ${runs.length + 1} of ${targets.length}, ${found} found; ${name}`);
        runs.push(await this.#runTrapped(target));
      }
    } finally {
      judge.addLimits(this.#result);
      for (const doubt of listRunDoubts(runs)) doubts.add(doubt);
    }
  }

  /** Says why the sweep cannot go on; null if it can. */
  async #runClean(number: 1 | 2): Promise<string | null> {
    const { host, cluster, options, judge } = this.#parts;
    host.progress(`clean run ${number} of 2`);
    if (number > 1) await cluster.request('reset', {});
    const life = cluster.life();
    const run = await this.#runListed(options.timeout);
    const { program, commits } = run;
    const { verify } = program.exit === 0 ? await judge.learn(run) : {};
    this.#clean.push(run);
    this.#result.cleanRuns.push({ program, commits: commits.length, ...(verify && { verify }) });
    const blame = (what: string, advice: string): string =>
      number === 1
        ? `${what} in the clean run. ${advice}`
        : `${what} in the second clean run, unlike in the first. Does it keep state outside the database?`;
    const engineHint =
      options.engine === null
        ? ' If it needs PostgreSQL or a full Redis, add `--engine postgres` or `--engine redis`.'
        : '';
    if (program.exit !== 0)
      return blame(
        `The program ${describeEnd(program)}`,
        `It has to pass under \`replab run\` first.${engineHint}`,
      );
    if (cluster.life() !== life)
      return 'The program resets its cluster, which would end each trap. Sweep one scenario without `reset`.';
    if (commits.length === 0)
      return blame(
        'replab saw no commit of the program',
        `Does it connect to ${cluster.kind.engine.variables.url}? Commands of replab count only with --as-app.`,
      );
    if (verify !== undefined && verify.exit !== 0)
      return blame(`--verify ${describeEnd(verify)}`, 'It has to accept the data of a clean run.');
    return null;
  }

  #plan(): Plan {
    const { options } = this.#parts;
    const { doubts, warnings } = this.#result;
    const [first, second] = [this.#clean[0]!.commits, this.#clean[1]!.commits];
    const plan = planSweep(first, second, options, options.seed);
    this.#result.plan = plan;
    this.#noteOrder(first, second.length);
    if (first.length !== second.length)
      warnings.push(
        `The first clean run made ${count(first.length, 'commit')}, and the second ${second.length}. The sweep follows the second.`,
      );
    if (plan.commits === 0)
      doubts.add(
        `--match fits no commit. The clean run made ${second.length}, such as: ${second[0]!.statement}`,
      );
    for (const { commit } of options.only)
      if (commit !== null && commit > plan.commits)
        doubts.add(
          `--only names commit ${commit}, but the clean run made ${count(plan.commits, options.match === null ? 'commit' : 'matching commit')}.`,
        );
    return plan;
  }

  async #runTrapped(target: Target): Promise<TrappedRun> {
    const { cluster, options } = this.#parts;
    await cluster.request('reset', {});
    const fault = await cluster.request('fault', { fault: { kind: 'trap', ...target.trap } });
    const run = await this.#runListed(
      options.timeout ?? deriveLimitMs(this.#clean.map(({ program }) => program)),
    );
    // The proxy gives the state of a trap, so no new probe is needed.
    const trap = (await cluster.recentSnapshot()).faults.find(({ id }) => id === fault.id)?.trap;
    const { statement, tables } = trap?.fired ?? target.commit;
    this.#noteOrder(
      run.commits,
      this.#clean[1]!.commits.findIndex((one) => one === target.commit),
    );
    return { target, statement, tables, program: run.program, ...(await this.#judgeRun(target, run, trap)) };
  }

  async #judgeRun(target: Target, run: ListedRun, trap: TrapView | undefined): Promise<RunJudgement> {
    const { judge, options } = this.#parts;
    const { program, commits } = run;
    const end = `the program ${describeEnd(program)}`;
    if (trap === undefined)
      return { verdict: 'unknown', details: ['the program ended the trap with `heal` or `reset`'] };
    if (trap.fired === null)
      return {
        verdict: program.exit === 0 ? 'missed' : 'unknown',
        details: [
          `${end} and had made ${count(trap.passed, 'such commit')}; the trap waited for number ${target.trap.nth}`,
        ],
      };
    if (program.exit === null) return { verdict: 'hung', details: [end] };
    if (program.exit === 0) return await judge.judge(target, run);
    // A test may fail because it has noticed its double write. But a program that stops halfway can also leave more than a
    // clean run, such as a job that it would have deleted. So the data count only if the commit was repeated too.
    const times = countMatches(target.trap.match, commits);
    const isRepeated = this.#clean.every((clean) => times > countMatches(target.trap.match, clean.commits));
    const judged = isRepeated && options.verify === null ? await judge.judge(target, run) : null;
    return judged?.verdict === 'twice'
      ? { ...judged, details: [end, ...judged.details] }
      : { verdict: 'failed', details: [end] };
  }

  async #runListed(limitMs: number | null): Promise<ListedRun> {
    const { cluster, command, setting } = this.#parts;
    const { doubts } = this.#result;
    await cluster.request('commits-start', {});
    const program = await runCaptured(command, setting, limitMs);
    const { commits, unlisted, unread } = await cluster.request('commits-stop', {});
    for (const { reason } of unread) doubts.add(`replab may have missed commits, because ${reason}.`);
    if (unlisted > 0 && this.#clean.length === 1)
      doubts.add(
        `The sweep covers the first ${commits.length} commits, and not the other ${unlisted}. Use a shorter scenario.`,
      );
    return { program, commits, unlisted, unread };
  }

  /** Compares the first `length` commits of a run with those of the plan. */
  #noteOrder(commits: readonly Commit[], length: number): void {
    const planned = this.#clean[1]!.commits.slice(0, length);
    this.#result.orderVaries ||= planned.some(({ pattern }, at) => commits[at]?.pattern !== pattern);
  }
}

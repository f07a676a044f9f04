import { count } from '../../../../lib/text.ts';
import type { TaskSurroundings } from '../../aid.ts';
import { countLimitedCommands } from '../../exercises/answer-lines.ts';
import type { GoalFinding, GoalFindings } from '../../exercises/goal-parts.ts';
import type { JudgedTask } from '../../exercises/judge-task.ts';
import { answerPaints } from '../../exercises/talk.ts';
import type { TaskWork } from '../../exercises/task-work.ts';
import { answerWords, describeTaskLimits, taskWordsHelp } from '../../exercises/task.ts';
import type { CommandLine } from '../../lab.ts';
import type { KeyHint } from '../../../watch/keys/key-hints.ts';
import { stampContents } from '../../../watch/observe/observe-cluster.ts';
import { drawGoal } from './goal.ts';
import { PromptModel, type PromptHead, type PromptHost } from './prompt-model.ts';

/** A goal can read counters and times, which follow a change later. After so many polls, an idle cluster costs no more. */
const pollsAfterChange = 10;

/**
 * A task on the screen. The parts of the goal that only look are tried on the learner's cluster. If none of them is missed, a
 * check runs by itself on another cluster: it finds the other parts, and gives the verdict.
 */
export class TaskModel extends PromptModel {
  readonly #work: TaskWork;
  readonly #around: TaskSurroundings;
  /** The findings on the learner's cluster, and the commands that had run there. */
  #looked: {
    readonly commands: readonly CommandLine[];
    readonly stamp: string;
    readonly findings: GoalFindings;
  } | null = null;
  /** The commands for which a check has begun by itself. */
  #tried: readonly CommandLine[] | null = null;
  #isTrying = false;
  #pollsLeft = 0;
  /** The verdict that the learner has seen. */
  #told: JudgedTask | null = null;
  /** The verdict after which Enter goes on, although it is not "right". */
  #final: JudgedTask | null = null;

  constructor(work: TaskWork, around: TaskSurroundings, host: PromptHost) {
    super(work, host);
    this.#work = work;
    this.#around = around;
    const earlier = work.commands.length === 0 ? '' : ' `list` shows the commands that you typed last time.';
    this.entries = [{ markdown: `${describeTaskLimits(work.task.limits)}${earlier}`, paint: 'dim' }];
  }

  override get next(): PromptModel['next'] {
    const { judged } = this.#work;
    const isOver = judged !== null && (judged.verdict === 'right' || judged === this.#final);
    if (!isOver || this.scroll !== null || this.doing !== null) return super.next;
    // A check that ended during a command has not told its verdict.
    if (judged !== this.#told) return { label: 'verdict', go: () => this.#tell(judged, true) };
    return { label: this.#around.following, go: () => this.host.onEnd('go-on') };
  }

  drawHead(room: number, easyRoom: number): PromptHead {
    const { lab, task, commands } = this.#work;
    const number =
      lab.tasks.length > 1 ? `task ${lab.tasks.indexOf(task) + 1} of ${lab.tasks.length}` : 'task';
    const right = `${countLimitedCommands(commands)} of ${count(task.limits.commands, 'command')}`;
    const { lines, left } = drawGoal(this, task, this.#listFindings(), { room, easyRoom, right });
    return {
      title: task.title,
      position: [number, this.#around.position].filter((one) => one !== null).join(` ${this.glyphs.dot} `),
      lines,
      left: this.#isTrying && left.length === 0 ? [['dim', ' checking ']] : left,
      right,
    };
  }

  listKeys(): readonly KeyHint[] {
    return ['hint', 'undo', 'check', 'done', 'help', 'quit'].map((name) => ({ name, does: '' }));
  }

  protected escape(key: 'ctrl-c' | 'esc'): void {
    if (key === 'ctrl-c') this.host.onEnd('interrupt');
  }

  protected override listWords(): ReturnType<PromptModel['listWords']> {
    const work = this.#work;
    const { tick, replica, unknown } = this.glyphs;
    const marksHelp = `A part of the goal is met (${tick}), not met (${replica}), or not known yet (${unknown}). Up repeats a line, and PageUp shows earlier output.`;
    return {
      ...super.listWords(),
      check: () => this.#check(),
      done: () => this.#finish(),
      hint: () => this.answer({ markdown: work.takeHint() }, true),
      task: () => this.answer({ markdown: work.task.text }, true),
      help: () => this.answer({ markdown: `${taskWordsHelp}\n\n${marksHelp}` }, true),
      quit: async () => {
        if (work.judged === null) await this.#check();
        this.host.onEnd('leave');
      },
    };
  }

  protected override async afterPoll(): Promise<void> {
    const work = this.#work;
    const { commands } = work;
    const snapshot = this.now?.snapshot;
    const stamp = snapshot
      ? `${snapshot.cluster} ${stampContents(snapshot)} ${snapshot.faults.length} ${snapshot.health.notes.length}`
      : '';
    if (this.#looked?.stamp !== stamp || this.doing !== null) this.#pollsLeft = pollsAfterChange;
    if (this.#pollsLeft === 0) return;
    this.#pollsLeft -= 1;
    const findings: GoalFindings = snapshot ? await work.lookAtGoal() : new Map();
    this.#looked = { commands, stamp, findings };
    const mayBeRight = this.now !== null && [...findings.values()].every(({ isMet }) => isMet);
    const isNew = commands === work.commands && commands !== this.#tried && work.judged === null;
    if (mayBeRight && isNew && commands.length > 0)
      this.#tryCheck(findings).catch((error: unknown) => this.report(error));
    this.host.onChange();
  }

  /** Tells the verdict only if the ticks do not: it is "right", or the check contradicts the learner's cluster. */
  async #tryCheck(findings: GoalFindings): Promise<void> {
    const { commands } = this.#work;
    [this.#tried, this.#isTrying] = [commands, true];
    try {
      const judged = await this.#work.check();
      const isNews = judged.step === null || judged.advice !== undefined || findings.has(judged.step.line);
      if (isNews && this.doing === null) this.#tell(judged, false);
    } finally {
      if (this.#tried === commands) this.#isTrying = false;
      this.host.onChange();
    }
  }

  async #check(): Promise<void> {
    this.setDoing(`running your ${count(this.#work.commands.length, 'command')} on a new cluster`);
    this.#tell(await this.#work.check(), true);
  }

  /** A verdict that the learner has not seen yet stays on the screen until Enter. */
  async #finish(): Promise<void> {
    const work = this.#work;
    const isSeen = work.judged !== null && work.judged === this.#told;
    if (work.judged === null) await this.#check();
    else if (!isSeen) this.#tell(work.judged, true);
    this.#final = work.judged;
    if (isSeen || work.commands.length === 0) this.host.onEnd('go-on');
  }

  #tell(judged: JudgedTask, wasAsked: boolean): void {
    const { verdict, why, inWords = why, advice } = judged;
    const known = { right: 'Your commands reach the goal.', missing: 'Type a command first; `hint` helps.' };
    const reason = verdict === 'right' || verdict === 'missing' ? known[verdict] : inWords;
    const closing =
      verdict === 'right' && this.#work.task === this.#work.lab.tasks.at(-1) && this.#around.closing;
    const markdown = [
      `**${answerWords[verdict].toUpperCase()}.**`,
      reason,
      advice,
      closing && `\n\n${closing}`,
    ]
      .filter(Boolean)
      .join(' ');
    this.#told = judged;
    this.answer({ markdown, paint: answerPaints[verdict] }, wasAsked);
  }

  /** A check counts for more than the learner's cluster, as far as it got. */
  #listFindings(): GoalFindings {
    const { judged, task, commands } = this.#work;
    const looked = this.#looked;
    const isFresh = this.starting === null && (looked?.commands === commands || this.doing !== null);
    const findings = new Map<number, GoalFinding>(isFresh ? looked?.findings : []);
    const end = judged?.verdict === 'right' ? Number.POSITIVE_INFINITY : (judged?.step?.line ?? 0);
    if (judged?.verdict === 'wrong' || judged?.verdict === 'right')
      for (const { line } of task.goal.filter((one) => one.line <= end))
        findings.set(line, line < end ? { isMet: true } : { isMet: false, miss: judged.miss ?? null });
    return findings;
  }
}

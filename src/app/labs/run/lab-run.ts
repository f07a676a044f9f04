import { cpSync, existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { openCluster } from '../../../modes/open-cluster.ts';
import { ExpressionError } from '../../../cluster/client/expectation/ast.ts';
import { compileExpectation, type Beside, valueOf } from '../../../cluster/client/expectation/expectation.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { readSaved } from '../../../cluster/state/saved-results.ts';
import { clusterDir, makePrivateDir, removeTree } from '../../../cluster/state/state-dir.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { Elsewhere, Invoked } from '../../cli/command.ts';
import { isOnFullDisk } from '../../../cluster/os/full-disk.ts';
import { BusyWatch, meterMachine, type MachineMeter } from './busy-machine.ts';
import { FaultWatch, findDetour } from './fault-watch.ts';
import { fieldsInWord, listCheckedFields } from '../parse/saved-names.ts';
import {
  findTickedAnswer,
  withheldAnswerText,
  type BlockMark,
  type CommandLine,
  type Lab,
  type Question,
} from '../lab.ts';
import type { LessonDrawer } from '../player/lesson.ts';
import { mistake } from '../parse/mistake.ts';
import { findClusterName, findFirstCluster, renameCluster } from './named-clusters.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { Observation } from '../../watch/observe/observation.ts';
import { findShownKeys } from '../player/plan-screens.ts';
import { noStep } from './other-steps.ts';
import { blankOut, fill } from '../parse/placeholders.ts';
import { makeRunDir, type RunDir } from './run-dir.ts';
import type { LabVerdict } from '../verdict.ts';
import { verdictOfExit } from '../../cli/obstacle.ts';
import { LabTranscript, type LabEnding } from './transcript.ts';
import { labPageFile } from '../../report/lab-page.ts';
import { briefOutputOf, describeFailure, eventOf, isThin, outputOf } from './step-output.ts';
import type { ModeFields } from '../../../replication/status/observer.ts';
import { findKind } from '../../../engines/engines.ts';
import { resolveOptionPath } from '../../commands/shared/mode-options.ts';
import { readCommandLine } from '../../cli/read-line.ts';
import { readSleep } from '../../cli/sleep.ts';
import { lineRefusal } from '../parse/line-refusal.ts';
import { respellNames } from '../../commands/respell-names.ts';
import { readEvent, type StoredEvent } from '../../../model/event.ts';
import { isNamed } from '../../../replication/events/event.ts';
import type { TrafficReader } from '../../watch/observe/motion/seen-traffic.ts';

/** Runs a command line of a lab: in this process, or as a process of its own. `signal` ends it early. */
export type Invoke = (words: readonly string[], where: Elsewhere, signal?: AbortSignal) => Promise<Invoked>;

export interface RunSettings {
  readonly invoke: Invoke;
  /** The user's state directory, which contains the folders of runs. */
  readonly root: string;
  readonly seed: number;
  /** The command line that repeats the run. */
  readonly again: string;
  /** Aborts when the user interrupts the run. */
  readonly signal?: AbortSignal;
  /** The time that a reader takes between two commands; none by default. */
  readonly paceMs?: number;
  /** Measures how busy the machine is during a command. The default measures this machine. */
  readonly meter?: MachineMeter;
  /** With `--report`: gets the folder of a run that has ended, before it is removed. */
  readonly onRecorded?: ((dir: string) => Promise<void>) | undefined;
  readonly drawLesson?: LessonDrawer | undefined;
}

/** The result of one command or question of a lab. */
export interface LabStep {
  /** `error`: an error ended the lab, outside of any command. */
  readonly kind: 'command' | 'question' | 'task' | 'fault' | 'error';
  readonly line: number;
  readonly text: string;
  /** The author's comment. */
  readonly comment: string | null;
  readonly mark: BlockMark | null;
  readonly verdict: LabVerdict;
  readonly exit: number | null;
  /** The number of the event that the step caused. */
  readonly event: number | null;
  readonly ms: number;
  /** The output, or the reason why the step did not pass. */
  readonly said: string;
  /** The output of a command without the parts that only a script needs. */
  readonly brief?: string;
  readonly document: object | null;
  /** Only for a `!` that has passed: why its command failed. */
  readonly failure?: string;
  /** Only if the step failed or was inconclusive while the machine was busy, and time may be the cause: what was measured. */
  readonly busy?: string;
}

export interface JudgedQuestion {
  /** The indexes of the answers that are right after this run. Unless there is exactly one, the step fails, except for a plain question in a handout. */
  readonly right: readonly number[];
  readonly step: LabStep;
}

const unexpectedSuccess = 'The command succeeded, but `!` expects it to fail.';
const fullDisk = "The disk of replab's state directory is full, so this result proves nothing.";

/** Runs one lab on its own cluster, which `close` takes down. */
export class LabRun {
  readonly lab: Lab;
  readonly runDir: RunDir;
  readonly #settings: RunSettings;
  readonly #transcript: LabTranscript;
  readonly #faults = new FaultWatch();
  readonly #busy = new BusyWatch();
  readonly #traffic = new Map<string, TrafficReader>();
  #saved: Beside = {};
  #last: object | null = null;
  #hasBegun = false;

  constructor(lab: Lab, settings: RunSettings) {
    const { root, seed, again } = settings;
    this.lab = lab;
    this.#settings = settings;
    this.#transcript = new LabTranscript(lab);
    this.runDir = makeRunDir(root, lab, { lab: lab.name, file: lab.file, seed, again });
  }

  /** Waits as a reader does before the next command, or until `signal` aborts. The first command does not wait. */
  async waitAsReader(signal: AbortSignal): Promise<void> {
    const { paceMs = 0 } = this.#settings;
    if (paceMs === 0 || !this.#hasBegun) return;
    await wait(paceMs, undefined, { signal }).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }

  /** `signal` ends a `sleep` early. A command is ended through `invoke`. */
  async command(
    line: CommandLine,
    mark: BlockMark | null = null,
    signal = this.#settings.signal,
  ): Promise<LabStep> {
    this.#hasBegun = true;
    const sleep = readSleep(line);
    if (sleep !== null && 'ms' in sleep) return await this.#sleep(line, mark, sleep.ms, signal);

    if (this.#faults.mustLookBefore(line)) await this.#readFaults();
    else if (this.#faults.watchesLinks()) this.#faults.recordSnapshot(await this.#readSnapshot());
    // A command hears only of a signal that comes after its start, so it must not start after one.
    if (this.#settings.signal?.aborted === true)
      return { ...noStep, line: line.line, text: line.text, verdict: 'interrupted', said: '' };

    const began = performance.now();
    const endMeter = (this.#settings.meter ?? meterMachine)();
    const invoked = await this.#invoke(line.words, true).finally(() => this.#busy.record(endMeter(), line));
    const ms = Math.round(performance.now() - began);
    this.#last = invoked.document;
    this.#faults.recordCommand(line, invoked.document);
    const detour = findDetour(invoked.document);
    if (detour !== null) this.#faults.recordDetour(detour, (await this.#readSnapshot())?.links ?? []);
    this.#keepSaved();
    const { verdict, remark } = this.#judgeCommand(line, invoked);
    const { dir } = this.runDir;
    const said = outputOf(invoked, dir);
    return this.#transcript.addCommand({
      kind: 'command',
      line: line.line,
      text: line.text,
      comment: line.comment,
      mark,
      verdict,
      exit: invoked.exit,
      event: eventOf(invoked.document),
      ms,
      ...(remark === undefined
        ? { said, ...briefOutputOf(invoked, dir) }
        : { said: `${remark}\n${said}`.trimEnd() }),
      document: invoked.document,
      ...(line.negated && verdict === 'passed' && { failure: describeFailure(invoked, dir) }),
      ...(this.#busy.mayDependOnTime(line, invoked) && this.#busy.noteOn(verdict, listCheckedFields(line))),
    });
  }

  /** A sleep has no result, so `last` stays that of the command before it. */
  async #sleep(
    { line, text, comment }: CommandLine,
    mark: BlockMark | null,
    ms: number,
    signal: AbortSignal | undefined,
  ): Promise<LabStep> {
    const began = performance.now();
    const isOver = await wait(ms, true, { signal }).catch(() => false);
    return this.#transcript.addCommand({
      ...noStep,
      line,
      text,
      comment,
      mark,
      verdict: isOver ? 'passed' : 'interrupted',
      exit: isOver ? exitCodes.ok : exitCodes.interrupted,
      ms: Math.round(performance.now() - began),
      said: '',
    });
  }

  /** `remark`: the reason for a verdict that the command's own output does not explain. */
  #judgeCommand(
    { negated }: CommandLine,
    { exit, document }: Invoked,
  ): { readonly verdict: LabVerdict; readonly remark?: string } {
    const verdict = isThin(document) ? 'inconclusive' : verdictOfExit(exit, negated, document);
    if (verdict === 'interrupted' || verdict === 'not-run') return { verdict };

    if (exit !== exitCodes.ok && verdict !== 'mistake' && isOnFullDisk(this.runDir.dir))
      return { verdict: 'not-run', remark: fullDisk };

    if (negated && verdict === 'failed') return { verdict, remark: unexpectedSuccess };
    if (negated && verdict === 'mistake' && exit !== exitCodes.usage)
      return {
        verdict,
        remark: `\`!\` expects an operation that is tried and fails. If you mean this error, write \`expect-exit ${exit}\`.`,
      };
    return { verdict };
  }

  /** Runs commands that the reader does not see. Afterwards `last` is again the result of the reader's command. */
  aside<T>(use: () => Promise<T>): Promise<T> {
    const last = this.#last;
    return use().finally(() => (this.#last = last));
  }

  /** Runs a line that the reader typed, on the same cluster. */
  async runTypedLine(line: string): Promise<Invoked> {
    const read = readTypedLine(line);
    if ('words' in read) return await this.#invoke(read.words);
    return { exit: exitCodes.usage, out: '', err: read.why, document: null };
  }

  /** Evaluates the answers of a question in the present state of the cluster. */
  async judge(question: Question): Promise<JudgedQuestion> {
    if (question.isPlain === true) return this.#judgePlain(question);
    const { text, answers } = question;
    const began = performance.now();
    const snapshot = await this.#readSnapshot();
    const beside = this.#results();
    const right: number[] = [];
    for (const [i, { expression, line }] of answers.entries()) {
      const { truth } = await this.#evaluate(line, () =>
        compileExpectation(expression, beside, snapshot?.mode ?? null, fieldsOf(snapshot)).judge(snapshot),
      );
      if (truth === true) right.push(i);
    }
    const verdict = right.length === 1 ? 'passed' : 'failed';
    const step: LabStep = {
      ...noStep,
      kind: 'question',
      line: answers[0]!.line,
      text,
      verdict,
      ...this.#busy.noteOn(
        verdict,
        answers.flatMap(({ expression }) => fieldsInWord(expression)),
      ),
      ms: Math.round(performance.now() - began),
      said:
        right.length === 1
          ? answers[right[0]!]!.text
          : `The run makes ${right.length} of the ${answers.length} answers right; expected exactly one.`,
    };
    this.#transcript.answers.set(step.line, right);
    return { right, step };
  }

  #judgePlain(question: Question): JudgedQuestion {
    const { text, answers } = question;
    const { line } = answers[0]!;
    const ticked = findTickedAnswer(question);
    const right = ticked === null ? [] : [ticked];
    const said = ticked === null ? withheldAnswerText : answers[ticked]!.text;
    this.#transcript.answers.set(line, right);
    return { right, step: { ...noStep, kind: 'question', line, text, verdict: 'passed', said } };
  }

  /** Fills the placeholders of a text with values from this run. */
  async fill(markdown: string, line: number): Promise<string> {
    this.#transcript.texts.set(line, blankOut(markdown));
    if (!markdown.includes('{{')) return markdown;
    const snapshot = await this.#readSnapshot();
    const beside = this.#results();
    const filled = await fill(markdown, (expression, offset) =>
      this.#evaluate(line + markdown.slice(0, offset).split('\n').length - 1, () =>
        valueOf(expression, snapshot, beside, fieldsOf(snapshot)),
      ),
    );
    this.#transcript.texts.set(line, filled);
    return filled;
  }

  /** The value of an expression in the present state of the run. */
  async valueOf(expression: string, line: number): Promise<unknown> {
    const snapshot = await this.#readSnapshot();
    return await this.#evaluate(line, () =>
      valueOf(expression, snapshot, this.#results(), fieldsOf(snapshot)),
    );
  }

  /** The faults that had no effect, each as an inconclusive step. */
  async missedFaults(): Promise<readonly LabStep[]> {
    if (this.#faults.missed().length > 0) await this.#readFaults();
    return this.#faults.missed().map(({ id, text, line }) => ({
      ...noStep,
      kind: 'fault',
      line,
      text,
      verdict: 'inconclusive',
      said: `${id} (${text}) ${text.startsWith('trap ') ? 'never fired' : 'hit nothing with data in it'}: what was seen proves nothing. Write while it is active.`,
    }));
  }

  /**
   * Takes the clusters down. `dir`: the folder with the artifacts, or null. `left`: why a cluster is still up, or
   * null. Without `ending`, the page of the run has no text of the lab.
   */
  async close(
    keep: boolean,
    ending?: LabEnding,
  ): Promise<{ readonly dir: string | null; readonly left: string | null }> {
    const { seed, again, drawLesson } = this.#settings;
    const onRecorded = ending && this.#settings.onRecorded;
    if (keep || onRecorded) this.runDir.collect();
    if (ending && (keep || onRecorded)) {
      const page = this.#transcript.describe(ending, seed, again);
      this.runDir.write(labPageFile, await this.#transcript.formatPage(page, ending, drawLesson));
    }
    const reasons: string[] = [];
    for (const cluster of this.runDir.clusters()) {
      const reason = await this.#takeDown(cluster);
      if (reason !== null) reasons.push(reason);
    }
    if (reasons.length > 0) return { dir: this.runDir.dir, left: reasons.join('\n') };
    try {
      await onRecorded?.(this.runDir.dir);
    } finally {
      if (keep) this.runDir.keep();
      else this.runDir.remove();
    }
    return { dir: keep ? this.runDir.dir : null, left: null };
  }

  /** Says why the cluster is still up; null if it is down. */
  async #takeDown(cluster: string): Promise<string | null> {
    const words = ['down', '-c', cluster];
    const first = await this.#invoke(words);
    // Ctrl-C or a closed terminal can interrupt the first `down`, but not the second, because a signal aborts only
    // once.
    const isInterrupted = first.exit === exitCodes.interrupted || first.exit === exitCodes.terminated;
    const down = isInterrupted ? await this.#invoke(words) : first;
    const isDown = down.exit === exitCodes.ok || down.exit === exitCodes.notFound;
    return isDown ? null : down.err.trimEnd();
  }

  #invoke(words: readonly string[], isOfLab = false): Promise<Invoked> {
    const { invoke, seed } = this.#settings;
    const { cluster, root } = this.runDir;
    // The last `-c` counts, so a line can name another cluster in the state directory of this run.
    const located = locateFiles(words, dirname(this.lab.file));
    const own = renameCluster(located, findFirstCluster(this.lab), cluster);
    const named = ['-c', cluster, '--seed', String(seed), ...own];
    if (isOfLab && own[0] === 'down' && !own.includes('--keep'))
      this.runDir.collectFormer(named[named.lastIndexOf('-c') + 1]!);
    // With `promptCluster`, the advice of an error has no `-c`, so it can be copied into the lab.
    return invoke(named, { root, last: this.#last, bound: true, promptCluster: cluster });
  }

  /** Keeps saved results in memory, because a lab may take its cluster down and use them afterwards. */
  #keepSaved(): void {
    for (const cluster of this.runDir.clusters())
      this.#saved = { ...this.#saved, ...readSaved(clusterDir(this.runDir.root, cluster)) };
  }

  #results(): Beside {
    return { ...this.#saved, ...(this.#last === null ? {} : { last: this.#last }) };
  }

  /** Null when the cluster is not up. */
  #readSnapshot(): Promise<Snapshot | null> {
    return this.#ask(this.runDir.cluster, (cluster) => cluster.freshSnapshot());
  }

  /** Observes the cluster that a command has used. Null when it is not up. */
  async observe({ words, line }: Pick<CommandLine, 'words' | 'line'>): Promise<Observation | null> {
    const { observeCluster } = await import('../../watch/observe/observe-cluster.ts');
    const { TrafficReader } = await import('../../watch/observe/motion/seen-traffic.ts');
    const own = this.runDir.cluster;
    const name = findClusterName(renameCluster(words, findFirstCluster(this.lab), own)) ?? own;
    const observation = await this.#ask(name, (cluster) => {
      // A lab can take a cluster down, and start another one with the same name.
      const trafficKey = `${name} ${cluster.incarnation()}`;
      const traffic = this.#traffic.getOrInsertComputed(
        trafficKey,
        () => new TrafficReader(cluster.dir, 'steps'),
      );
      return observeCluster(cluster, { keys: findShownKeys(this.lab, line), traffic });
    });
    this.#transcript.observations.set(line, observation);
    return observation;
  }

  /** Gives `use` a folder with a copy of the run so far, from which it can make a page. The clusters stay up. */
  async lendRecording(ending: LabEnding, use: (dir: string) => Promise<void>): Promise<void> {
    const { seed, again, drawLesson } = this.#settings;
    const [copy, formers] = [join(this.runDir.dir, 'so-far'), join(this.runDir.dir, 'clusters')];
    try {
      makePrivateDir(copy);
      if (existsSync(formers)) cpSync(formers, join(copy, 'clusters'), { recursive: true });
      this.runDir.collect(copy);
      const page = this.#transcript.describe(ending, seed, again);
      const verdict =
        ending.verdict === 'interrupted'
          ? ({ text: 'not finished yet', tone: 'plain' } as const)
          : page.verdict;
      const text = await this.#transcript.formatPage({ ...page, verdict }, ending, drawLesson);
      this.runDir.write(join('so-far', labPageFile), text);
      await use(copy);
    } finally {
      removeTree(copy);
    }
  }

  async #ask<T>(name: string, ask: (cluster: ClusterConnection) => Promise<T>): Promise<T | null> {
    try {
      using cluster = await openCluster({ name, root: this.runDir.root });
      return await ask(cluster);
    } catch (error) {
      if (error instanceof ReplabError) return null;
      throw error;
    }
  }

  async #readFaults(): Promise<void> {
    this.#faults.recordSnapshot(await this.#readSnapshot());
    const { document } = await this.#invoke(['events', '--name', 'expired']);
    const { items = [] } = (document ?? {}) as { readonly items?: readonly StoredEvent[] };
    for (const { fields } of items.map(readEvent).filter(isNamed('expired'))) {
      this.#faults.recordExpired(fields.ids.split(' '), fields.unhit?.split(' ') ?? []);
    }
  }

  async #evaluate<T>(line: number, judge: () => Promise<T>): Promise<T> {
    try {
      return await judge();
    } catch (error) {
      if (!(error instanceof ExpressionError)) throw error;
      throw mistake(this.lab.file, line, `${error.message}.`);
    }
  }
}

/** A lab may start clusters of several kinds, so each snapshot decides anew. */
function fieldsOf(snapshot: Snapshot | null): ModeFields | undefined {
  return snapshot === null ? undefined : findKind(snapshot)?.descriptor.fields;
}

/** A lab names its files by paths that begin in its own folder. */
export function locateFiles(words: readonly string[], folder: string): readonly string[] {
  if (words[0] === 'up')
    return words
      .flatMap((word) => /^(--(?:file|init))=(.*)$/s.exec(word)?.slice(1) ?? [word])
      .map((word, i, all) =>
        /^--(?:file|init)$/.test(all[i - 1] ?? '') && word !== 'none'
          ? resolve(folder, word)
          : resolveOptionPath(word, folder),
      );
  return words.map((word, i) =>
    words[i - 1] === '--rule' && words.includes('sink') ? resolve(folder, word) : word,
  );
}

/** The words of a line that the reader typed, or the reason why a lab cannot run it. */
export function readTypedLine(
  line: string,
): { readonly words: readonly string[] } | { readonly why: string } {
  const read = readCommandLine(line);
  if ('why' in read) return read;
  const words = respellNames(read.words);
  if (words[0] === 'sleep')
    return { why: '`sleep` is for scripts. Here the cluster runs on while you wait.' };
  const why = words[0] === 'help' ? null : lineRefusal(words);
  return why === null ? { words } : { why };
}

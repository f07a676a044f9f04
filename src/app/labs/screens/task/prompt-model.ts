/*
 * The state of a screen with a prompt: tasks and "what if" share it. Typed and pasted lines wait in a queue, and one runs at
 * a time. Beside them a timer observes the cluster, so the picture also follows what happens between commands.
 */
import { ReplabError } from '../../../../cluster/control/errors/errors.ts';
import { lowerAscii } from '../../../../lib/spelling.ts';
import { SerialQueue } from '../../../../lib/serial-queue.ts';
import type { PromptEnding } from '../../aid.ts';
import { isMachineFailure, isRefusedStep } from '../../exercises/judge-task.ts';
import type { CommandLine } from '../../lab.ts';
import { isReporting, plainCommandText } from '../../player/plain-command.ts';
import type { Sandbox } from '../../run/sandbox.ts';
import type { Observation } from '../../../watch/observe/observation.ts';
import { unicodeGlyphs, type Glyphs } from '../../../watch/glyphs.ts';
import type { Line, Paint } from '../../../text/line.ts';
import { joinPolls } from '../../../watch/observe/motion/seen-traffic.ts';
import { MotionControl } from '../../../watch/motion-control.ts';
import { motionSpeed, speedKeys } from '../../../watch/slow-motion.ts';
import type { Size } from '../../../watch/scene.ts';
import type { KeyHint } from '../../../watch/keys/key-hints.ts';
import type { ScreenIo } from '../../../cli/screen-io.ts';
import { LineEditor, type Completions } from '../../../watch/keys/line-editor.ts';

const observeEveryMs = 1000;
const maxEntries = 200;

export interface PromptHost {
  readonly complete: ScreenIo['complete'];
  readonly hasMotion: boolean;
  size(): Size;
  onChange(): void;
  onEnd(ending: PromptEnding): void;
  onError(error: unknown): void;
}

/** A typed line with its answer, or a message of replab. */
export interface PromptEntry {
  readonly typed?: string;
  readonly output?: string;
  readonly markdown?: string;
  readonly paint?: Paint;
}

/** The rows above the picture. */
export interface PromptHead {
  readonly title: string;
  readonly position: string;
  readonly lines: readonly Line[];
  /** The labels of the rule below the lines. */
  readonly left: Line;
  readonly right: string;
}

export abstract class PromptModel {
  readonly ascii = false;
  readonly glyphs: Glyphs = unicodeGlyphs;
  readonly editor = new LineEditor();
  entries: readonly PromptEntry[] = [];
  /** What replab is doing; null while it waits for a line. */
  doing: string | null = null;
  /** While a cluster starts: how many of its commands have run. */
  starting: { readonly done: number; readonly total: number } | null = null;
  /** Null if the cluster is not up. */
  now: Observation | null = null;
  /** The observation before the last command that acted. */
  before: Observation | undefined;
  /** The observation directly after that command, and the one directly before it. Slow motion plays between them. */
  filmed: { readonly now: Observation; readonly before: Observation } | null = null;
  readonly motion: MotionControl;
  /** The first line of the entries that is shown in place of the picture; null while the picture is shown. */
  scroll: number | null = null;
  /** The polls since the last command began. Each has a part of the messages of its film. */
  #commandPolls: Observation[] = [];
  /** The frame sets these: the first line of the last entry, the rows for reading, and the last value of `scroll`. */
  reading = { lastAt: 0, rows: 1, scrollMax: 0, isLastCut: false };
  /** The next frame gives the last entry the room of the picture, if it needs that. */
  wantsRoom = false;
  protected readonly host: PromptHost;
  readonly #sandbox: Sandbox;
  readonly #polls = new SerialQueue();
  #waiting: (() => Promise<void>)[] = [];
  #working: Promise<void> | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(sandbox: Sandbox, host: PromptHost) {
    this.#sandbox = sandbox;
    this.host = host;
    this.motion = new MotionControl(host.hasMotion);
  }

  /** `room`: the most rows that its lines may take. `easyRoom`: the rows that the picture and the output can spare. */
  abstract drawHead(room: number, easyRoom: number): PromptHead;

  /** The keys and words for the footer, each with its effect. The last one leaves. */
  abstract listKeys(): readonly KeyHint[];

  /** Called for Ctrl-C and Esc when they have nothing else to end. */
  protected abstract escape(key: 'ctrl-c' | 'esc'): void;

  /** Called after each observation while no command runs. */
  protected async afterPoll(): Promise<void> {}

  /** The lines that are no commands of replab. */
  protected listWords(): Readonly<Record<string, () => Promise<void> | void>> {
    const { commands } = this.#sandbox;
    const restartWith = (kept: readonly CommandLine[], markdown: string) => async (): Promise<void> => {
      this.#sandbox.change(kept);
      this.answer({ markdown });
      await this.#restart();
    };
    const none = 'You have not run a command that changes something.';
    return {
      list: () => this.answer({ output: commands.map(({ text }) => text).join('\n') || none }, true),
      undo:
        commands.length === 0
          ? () => this.answer({ markdown: none })
          : restartWith(
              commands.slice(0, -1),
              `This is a new cluster, without \`${commands.at(-1)!.text}\`.`,
            ),
      again: restartWith([], 'This is a new cluster, without your commands.'),
      quit: () => this.host.onEnd('leave'),
    };
  }

  get size(): Size {
    return this.host.size();
  }

  /** The effect of Enter in an empty line; null if it has none. */
  get next(): { readonly label: string; go(): void } | null {
    const { scroll, reading } = this;
    if (scroll !== null && scroll < reading.scrollMax) return { label: 'read on', go: () => this.#page(1) };
    if (scroll !== null) return { label: 'picture', go: () => (this.scroll = null) };
    if (this.doing !== null) return null;
    if (this.now === null) return { label: 'new cluster', go: () => this.#enqueue(() => this.#renew()) };
    return reading.isLastCut ? { label: 'read on', go: () => this.#page(1) } : null;
  }

  open(): void {
    this.#enqueue(() => this.#restart());
  }

  /** Ends all work, and takes the cluster down. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#waiting = [];
    clearTimeout(this.#timer);
    this.#sandbox.interrupt();
    await Promise.all([this.#working, this.#polls.drain()]);
    await this.#sandbox.close();
  }

  press(name: string): void {
    const { editor } = this;
    editor.candidates = [];
    const wasPlaying = this.motion.isPlaying;
    if (wasPlaying && editor.text === '' && speedKeys.includes(name)) return motionSpeed.press(name);
    this.motion.skip();
    // These keys would otherwise leave the screen.
    if (wasPlaying && editor.text === '' && (name === 'enter' || name === 'esc')) return;
    if (name === 'enter') this.#enter();
    else if (name === 'ctrl-r') this.motion.replay();
    else if (name === 'tab') this.#complete().catch((error: unknown) => this.host.onError(error));
    else if (name === 'pageup' || name === 'pagedown') this.#page(name === 'pageup' ? -1 : 1);
    else if (name === 'ctrl-c' || name === 'esc') this.#cancel(name);
    else if (name === 'ctrl-d' && editor.text === '') this.submit('quit');
    else editor.press(name);
  }

  /** Each whole line runs, as in `replab shell`. The rest stays at the prompt. */
  paste(text: string): void {
    for (const [i, line] of text.split(/\r\n?|\n/).entries()) {
      if (i > 0 && this.editor.text.trim() !== '') this.#enter();
      this.editor.insert(line);
    }
  }

  protected submit(line: string): void {
    this.#enqueue(() => this.#obey(line));
  }

  /** Adds an entry. `wantsRoom`: the learner has asked to read it. */
  protected say(entry: PromptEntry, wantsRoom = false): void {
    this.entries = [...this.entries, entry].slice(-maxEntries);
    this.scroll = null;
    this.wantsRoom = wantsRoom;
    this.host.onChange();
  }

  /** Puts an answer below the line that was typed last. */
  protected answer(entry: PromptEntry, wantsRoom = false): void {
    const last = this.entries.at(-1);
    const isOpen = last?.typed !== undefined && last.output === undefined && last.markdown === undefined;
    if (isOpen) this.entries = this.entries.slice(0, -1);
    this.say(isOpen ? { ...last, ...entry } : entry, wantsRoom);
  }

  protected setDoing(doing: string | null): void {
    this.doing = doing;
    this.host.onChange();
  }

  /** An interruption by the learner is no error. */
  protected report(error: unknown): void {
    if (!(error instanceof ReplabError && error.code === 'interrupted')) this.host.onError(error);
  }

  #enter(): void {
    const line = this.editor.take().trim();
    if (line === '') this.next?.go();
    // A single word is never a key or a value.
    else if (!line.startsWith('#')) this.submit(line.replace(/^[a-z]+$/i, lowerAscii));
  }

  #cancel(key: 'ctrl-c' | 'esc'): void {
    if (key === 'ctrl-c' && this.doing !== null && this.starting === null) {
      this.#waiting = [];
      this.#sandbox.interrupt();
    } else if (this.editor.text !== '') this.editor.reset();
    else if (this.scroll === null) this.escape(key);
    else this.scroll = null;
  }

  #page(by: 1 | -1): void {
    const { lastAt, rows, scrollMax, isLastCut } = this.reading;
    if (this.scroll !== null && by === 1 && this.scroll >= scrollMax) this.scroll = null;
    else if (this.scroll !== null) this.scroll = Math.max(0, this.scroll + by * Math.max(1, rows - 1));
    else if (by === -1 || isLastCut) this.scroll = lastAt;
  }

  async #complete(): Promise<void> {
    await this.editor.complete((line) => this.#findCompletions(line));
    this.host.onChange();
  }

  /** The screen's own words, and the commands that the sandbox allows. */
  async #findCompletions(line: string): Promise<Completions> {
    const { runDir } = this.#sandbox;
    const [found, typed] = await this.host.complete(line, ['-c', runDir?.cluster ?? ''], runDir?.root);
    const words = line.slice(0, line.length - typed.length).match(/\S+/g) ?? [];
    const own =
      words.length === 0 ? Object.keys(this.listWords()).filter((one) => one.startsWith(typed)) : [];
    const offered = found.map((one) => one.trimEnd()).filter((one) => this.#sandbox.offers([...words, one]));
    return [[...own, ...offered], typed];
  }

  #enqueue(work: () => Promise<void>): void {
    if (this.#isClosed) return;
    this.#waiting.push(work);
    this.#working ??= this.#work();
  }

  async #work(): Promise<void> {
    for (let work = this.#waiting.shift(); work !== undefined; work = this.#waiting.shift())
      await work().catch((error: unknown) => this.report(error));
    this.#working = null;
    this.starting = null;
    this.setDoing(null);
  }

  async #obey(line: string): Promise<void> {
    const words = this.listWords();
    this.say({ typed: line });
    if (Object.hasOwn(words, line)) return await words[line]!();
    const read = this.#sandbox.read(line);
    if (read.kind === 'refused') this.answer({ markdown: read.why, paint: 'bad' });
    if (read.kind === 'refused' || read.kind === 'empty') return;
    const { command, kind } = read;
    this.setDoing('running');
    const { interruption } = this.#sandbox;
    // The film begins at a poll that has ended before the command.
    await this.#polls.run(() => Promise.resolve(this.#pollLater()));
    if (interruption.aborted) return await this.#takeBack(command, false);
    if (kind === 'acts') this.before = command.words[0] === 'reset' ? undefined : (this.now ?? undefined);
    this.#commandPolls = [];
    const step = await this.#sandbox.run(command);
    if (step.verdict === 'interrupted') return await this.#takeBack(command, kind === 'acts');
    // The learner sees the failure and can repeat the command. A script cannot, so a task in lines keeps it.
    if (kind === 'acts' && !isMachineFailure(step.document)) this.#sandbox.add(command, step);
    const output = kind === 'acts' ? (step.brief ?? step.said) : step.said;
    const isFailure = isRefusedStep(step) || step.verdict === 'mistake';
    this.answer({ output, ...(isFailure ? { paint: 'bad' } : {}) }, kind === 'looks' || isReporting(command));
    await this.#poll(kind === 'acts' ? 'film' : 'own');
  }

  /** Nobody knows how much an interrupted command has done, so only a new cluster is certainly without it. */
  async #takeBack({ words }: CommandLine, acts: boolean): Promise<void> {
    const needsCluster = acts && words[0] !== 'wait';
    if (needsCluster) await this.#restart();
    this.answer({
      markdown: `You stopped the command.${needsCluster ? ' This is a new cluster, without it.' : ''}`,
    });
  }

  async #renew(): Promise<void> {
    await this.#restart();
    if (this.now !== null)
      this.say({ markdown: 'This is a new cluster, on which your commands have run again.' });
  }

  async #restart(): Promise<void> {
    if (this.#isClosed) return;
    const { setUp, commands } = this.#sandbox;
    let done = 0;
    const onCommand = (next: CommandLine): void => {
      this.starting = { done, total: setUp.length + commands.length };
      done += 1;
      this.setDoing(next.words[0] === 'expect' ? 'waiting for the cluster' : plainCommandText(next));
    };
    this.starting = { done, total: setUp.length + commands.length };
    this.setDoing('starting a cluster');
    await this.#polls.drain();
    const failed = await this.#sandbox.start(onCommand);
    if (failed !== null) {
      const why = `The set-up stopped at \`${failed.text}\`. \`again\` repeats it.`;
      this.say({ markdown: why, output: failed.said, paint: 'bad' }, true);
    }
    for (const command of failed === null ? commands : []) {
      if (this.#isClosed) return;
      onCommand(command);
      await this.#sandbox.run(command);
    }
    this.before = undefined;
    this.filmed = null;
    await this.#poll('own');
    this.starting = null;
  }

  /** `own` and `film`: the work of the queue asks. With `film`, the messages of the command play in slow motion. */
  #poll(reason: 'timer' | 'own' | 'film'): Promise<void> {
    return this.#polls.run(async () => {
      if (this.#isClosed || (reason === 'timer' && this.starting !== null)) return;
      this.now = await this.#sandbox.observe();
      // A lab can have several clusters.
      if (this.before?.snapshot.cluster !== this.now?.snapshot.cluster) this.before = undefined;
      const { now, before } = this;
      if (now !== null && this.doing !== null) this.#commandPolls.push(now);
      if (reason === 'film')
        this.filmed = now && before ? { now: joinPolls(this.#commandPolls), before } : null;
      this.motion.choose(this.filmed);
      this.host.onChange();
      if (!this.#isClosed && (reason !== 'timer' || this.doing === null))
        await this.afterPoll().finally(() => this.#pollLater());
      else this.#pollLater();
    });
  }

  #pollLater(): void {
    clearTimeout(this.#timer);
    const poll = (): void => void this.#poll('timer').catch((error: unknown) => this.report(error));
    if (!this.#isClosed) this.#timer = setTimeout(poll, observeEveryMs);
  }
}

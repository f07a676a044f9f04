import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import type { Observation } from '../../watch/observe/observation.ts';
import type { AnswerLine } from '../exercises/answer-lines.ts';
import { runUntilFailure } from '../exercises/judge-task.ts';
import type { LabPlayerSettings } from '../player/lab-player.ts';
import { LabRun, type LabStep } from './lab-run.ts';
import type { CommandLine, Lab } from '../lab.ts';
import type { RunDir } from './run-dir.ts';

/**
 * A cluster on which a learner types. Its state is the result of a set-up and of the learner's commands, so `undo` needs
 * no inverse of a command: it starts a new cluster, and runs the others again.
 */
export abstract class Sandbox {
  readonly setUp: readonly CommandLine[];
  protected readonly settings: LabPlayerSettings;
  readonly #lab: Lab;
  readonly #turns = new SerialQueue();
  #commands: readonly CommandLine[];
  #interruption = new AbortController();
  #run: LabRun | null = null;

  constructor(
    lab: Lab,
    setUp: readonly CommandLine[],
    commands: readonly CommandLine[],
    settings: LabPlayerSettings,
  ) {
    this.#lab = lab;
    this.setUp = setUp;
    this.#commands = commands;
    this.settings = settings;
  }

  /** Decides whether a typed line may run now. */
  abstract read(line: string): AnswerLine;

  /** Whether completion offers the last of these words. */
  abstract offers(words: readonly string[]): boolean;

  /** The learner's commands, without those that only look. */
  get commands(): readonly CommandLine[] {
    return this.#commands;
  }

  /** Null before the first `start`. */
  get runDir(): RunDir | null {
    return this.#run?.runDir ?? null;
  }

  /** Aborts at the next `interrupt`. */
  get interruption(): AbortSignal {
    return this.#interruption.signal;
  }

  /** Replaces the learner's commands. The cluster stays as it is. */
  change(commands: readonly CommandLine[]): void {
    this.#commands = commands;
  }

  /** Runs the set-up on a new cluster, and returns its command that did not pass. Throws if it is interrupted. */
  start(onCommand?: (next: CommandLine) => void): Promise<LabStep | null> {
    const { settings } = this;
    const signal = AbortSignal.any([settings.signal, this.#interruption.signal]);
    return this.#turns.run(async () => {
      await this.#takeDown();
      const run: LabRun = new LabRun(this.#lab, {
        ...settings,
        invoke: (words, where) =>
          settings.invoke(words, { ...where, promptCluster: run.runDir.cluster }, this.#interruption.signal),
      });
      this.#run = run;
      const failed = await runUntilFailure(run, this.setUp, signal, onCommand);
      signal.throwIfAborted();
      return failed;
    });
  }

  /** Runs a command, and does not add it to the learner's commands. */
  run(command: CommandLine): Promise<LabStep> {
    return this.#turns.run(() => this.#run!.command(command));
  }

  /** Adds a command that has run. False for one that was mistyped, because it did nothing. */
  add(command: CommandLine, { exit }: LabStep): boolean {
    if (exit === exitCodes.usage || exit === exitCodes.notFound) return false;
    this.change([...this.#commands, command]);
    return true;
  }

  /** Null if the cluster is not up. */
  async observe(
    after: Pick<CommandLine, 'words' | 'line'> = { words: [], line: 0 },
  ): Promise<Observation | null> {
    return (await this.#run?.observe(after)) ?? null;
  }

  /** Ends the command or the set-up that runs now. */
  interrupt(): void {
    this.#interruption.abort(new ReplabError('interrupted'));
    this.#interruption = new AbortController();
  }

  /** Ends all work, and takes the cluster down. */
  async close(): Promise<void> {
    this.interrupt();
    await this.#turns.close();
    await this.#takeDown();
  }

  /** Uses the cluster between two commands of the learner. */
  protected useAside<T>(use: (run: LabRun) => Promise<T>): Promise<T> {
    return this.#turns.run(() => this.#run!.aside(() => use(this.#run!)));
  }

  async #takeDown(): Promise<void> {
    const run = this.#run;
    this.#run = null;
    await run?.close(false);
  }
}

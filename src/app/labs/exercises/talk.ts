import { within } from '../../../cluster/os/poll.ts';
import type { StreamItem } from '../../cli/command.ts';
import type { Style } from '../../../lib/style.ts';
import { foldLine } from '../../../lib/fold.ts';
import type { LabAid } from '../aid.ts';
import type { TypedLines } from '../../cli/typed-lines.ts';
import { answerWords, type AnswerVerdict, type JudgedAnswer } from './task.ts';
import { lowerAscii } from '../../../lib/spelling.ts';

const quietMs = 1000;

export async function isSlow(work: Promise<unknown>): Promise<boolean> {
  const done = work.then(() => true);
  return (await within(done, quietMs)) === null;
}

export const answerPaints = {
  right: 'good',
  wrong: 'bad',
  unknown: 'caution',
  missing: 'caution',
} as const satisfies Record<AnswerVerdict, keyof Style>;

/** The items that a session prints, and its result. */
export type Talking<T = void> = AsyncGenerator<StreamItem, T>;

/** The input and output of a student's session. */
export class Talk {
  readonly #aid: LabAid;
  readonly #typed: TypedLines;
  readonly #signal: AbortSignal;
  /** The student has typed `quit`, or the input has ended. */
  isOver = false;
  /** The student has typed nothing since the last verdict. */
  #isVerdictNew = false;

  constructor(aid: LabAid, typed: TypedLines, signal: AbortSignal) {
    this.#aid = aid;
    this.#typed = typed;
    this.#signal = signal;
  }

  get isTerminal(): boolean {
    return this.#typed.isTerminal;
  }

  /** In a terminal, waits for Enter, so that the next text does not push a verdict off the screen. */
  async *pauseAfterVerdict(prompt = 'Press Enter to go on.'): Talking {
    if (!this.#isVerdictNew || !this.isTerminal || this.isOver) return;
    this.#isVerdictNew = false;
    yield this.output(prompt, 'dim');
    // The student has not seen the next question yet, so this line cannot be its answer.
    const line = await this.#readLine();
    if (line && line !== 'quit')
      yield this.output(`${JSON.stringify(line)} does not count as an answer.`, 'dim');
  }

  /** Makes the next pause wait as it does after a verdict. */
  holdScreen(): void {
    this.#isVerdictNew = true;
  }

  async #readLine(): Promise<string | null> {
    const typed = (await this.#typed.next())?.trim();
    // A single word is never a key or a value.
    const line = typed?.replace(/^[a-z]+$/i, lowerAscii) ?? null;
    this.#signal.throwIfAborted();
    this.isOver = line === null || line === 'quit';
    return line;
  }

  /** The next line that is no comment; null if the session is over. Throws if it is interrupted. */
  async *ask(): Talking<string | null> {
    while (!this.isOver) {
      const line = await this.#readLine();
      this.#isVerdictNew = false;
      if (line === null || line === '' || line.startsWith('#')) continue;
      // A terminal has shown the line already.
      if (!this.isTerminal) yield this.output(`> ${line}`);
      if (!this.isOver) return line;
    }
    return null;
  }

  text(markdown: string): StreamItem {
    return { json: null, text: () => `\n${this.#aid.readable(markdown)}` };
  }

  output(text: string, paint?: keyof Style): StreamItem {
    const lines = text.split('\n').flatMap((line) => foldLine(line, this.#aid.width));
    return {
      json: null,
      text: (style) =>
        text === ''
          ? null
          : lines.map((line) => (paint === undefined ? line : style[paint](line))).join('\n'),
    };
  }

  verdict({ verdict, why }: JudgedAnswer): StreamItem {
    this.#isVerdictNew = true;
    const word = answerWords[verdict].toUpperCase();
    return this.output(why === null ? word : `${word}. ${why}`, answerPaints[verdict]);
  }

  /** Prints `doing` if the work takes long. */
  async *during<T>(doing: string, work: Promise<T>): Talking<T> {
    if (await isSlow(work)) yield this.output(`${doing} …`, 'dim');
    return await work;
  }
}

import type { Observation } from '../watch/observe/observation.ts';
import type { TypedLines } from '../cli/typed-lines.ts';
import type { LineFault } from './parse/check-lines.ts';
import type { TaskWork } from './exercises/task-work.ts';
import type { LessonDrawer } from './player/lesson.ts';

/** The words with which the screen of tasks says where the learner is, and what comes after the last task. */
export interface TaskSurroundings {
  readonly position: string | null;
  readonly following: string;
  /** It follows the verdict once the last task is solved. */
  readonly closing?: string;
}

/** `go-on`: the learner is through. `leave` and `interrupt`: the learner has typed `quit` or Ctrl-C. */
export type PromptEnding = 'go-on' | 'leave' | 'interrupt';

/** Shows tasks one after the other, and closes their work. */
export type TaskScreen = (works: readonly TaskWork[], around: TaskSurroundings) => Promise<PromptEnding>;

/** The parts that labs get from the process they run in. */
export interface LabAid {
  /** Prints lines on standard error. */
  warn(text: string): void;
  readonly lineFault: LineFault;
  /** Lines of standard input, from now on. With a prompt, a terminal also gets a history and keeps pasted lines. */
  typed(prompt?: string): TypedLines;
  /** Begins a line of progress on standard error. */
  progress(): { say(line: string): void; end(): void };
  /** The words that start replab, as a process. */
  readonly self: readonly string[];
  /** The start of command lines as the user types them. */
  readonly called: string;
  /** The same in another terminal. */
  readonly calledElsewhere: string;
  /** The width of the terminal; null if there is none. */
  readonly columns: number | null;
  /** Its height. */
  readonly rows: number | null;
  /** A person reads the output and types the input. */
  readonly isInteractive: boolean;
  /** A comparison of engines asks the lab's questions, and prints no line for each command. */
  readonly asksQuestions?: boolean;
  /** Text for people is folded to this width. */
  readonly width: number;
  /** Formats Markdown as plain text, folded to `width`. Lines of code are not folded. */
  readable(markdown: string): string;
  readonly drawLesson?: LessonDrawer;
  /** Absent or null where tasks are asked in lines. */
  readonly showTasks?: TaskScreen | null;
  /** The picture of a cluster as text. Absent where a picture is of no use, as for a screen reader. */
  readonly draw?: ((now: Observation, before?: Observation) => Promise<string>) | undefined;
}

import type { Application } from './application.ts';
import type { Context, ShellResult, PrintedError } from './command.ts';
import type { ResultDocument } from './document.ts';
import type { Output, OutputStreams } from './output.ts';
import type { ParsedCommand } from './parse.ts';
import type { ProgressLine } from './progress.ts';
import type { Interrupts } from './run.ts';

export type Globals = ParsedCommand['globals'];

/** The environment of a command line: the process, a line of the shell, or another command. */
export interface Host extends OutputStreams {
  readonly app: Application;
  readonly colour: boolean;
  readonly interrupts: Interrupts;
  readonly stdin: Context['stdin'];
  progress(enabled: boolean, isSparse: boolean): ProgressLine;
  /** As in `Terminal`; null if the output is not that of the process, so that no screen can open. */
  readonly onScreenOpen: ((close: () => void) => void) | null;
  /** Runs lines from a terminal or standard input; null inside another shell or command. */
  readonly shell: ((asked: ShellResult, inherited: Globals, output: Output) => Promise<number>) | null;
  /** Commands that never end are refused, because no user is there to interrupt them. */
  readonly unattended?: boolean;
  /** Whether results suggest the next commands; true if absent. */
  readonly suggests?: boolean;
  /** The state directory; the user's own if absent. */
  readonly root?: string;
  /** Null if absent. */
  readonly last?: Context['last'];
  /** False if absent. */
  readonly bound?: Context['bound'];
  /** The command line comes from a lab, or from a student's answer. */
  readonly isOfLab?: boolean;
  /** A person or a script of the shell gave the command line, so replab.yaml of the current folder counts. */
  readonly findsOptionsFile?: boolean;
  /** Global options that apply unless the command line sets them. */
  readonly inherited: Globals;
  /** Called with the result as one document, also without `--json`. */
  onDocument?(document: ResultDocument): void;
  /** Takes the warnings of `Context.warn`, which otherwise go to the progress line. */
  readonly warn?: (sentence: string) => void;
  /** Called with an error that was printed as text. */
  onError?(error: PrintedError): void;
}

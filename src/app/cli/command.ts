import type { ModeName } from '../../replication/modes.ts';
import type { ExitCode } from '../../cluster/control/errors/exit-codes.ts';
import type { InputSource } from '../../cluster/user-files/input.ts';
import type { ChoiceRng } from '../../lib/choice-rng.ts';
import type { Completes } from './completes.ts';
import type { Ability } from './abilities.ts';
import type { Application } from './application.ts';
import type { Output } from './output.ts';
import type { Spelling } from './spellings.ts';
import type { Style } from '../../lib/style.ts';
import type { Advice } from '../../lib/advice.ts';

/**
 * A command as data: its arguments and options, its work, and the text of its result. It prints nothing, so that the
 * command line, a lab and a screen can all call it. Each command has one file, and one row in the `commands.ts` of its
 * folder. Help, the argument parser and the table in docs/commands.md are made from these.
 */
export interface Command {
  readonly name: string;
  /** One line that says what the command does. */
  readonly summary: string;
  /** Only the modes with this ability have the command. `test/e2e/advice.test.ts` compares that with the refusals. */
  readonly needs?: Ability;
  /** More paragraphs for `replab help COMMAND`. */
  readonly notes?: readonly string[];
  /** The arguments, in their order. Only the last one may take several words. */
  readonly args: Readonly<Record<string, Arg<unknown>>>;
  readonly options: Readonly<Record<string, Option<unknown>>>;
  /** The options that most users need, which `--help` lists. If absent, it lists all. */
  readonly mainOptions?: readonly string[];
  /** Options of another tool, with their dashes, each with the error message that says what to do instead. */
  readonly refusedOptions?: ReadonlyMap<string, string>;
  /** `options` include those of all modes and engines, or of one mode, which help shows in groups. */
  readonly takesModeOptions?: true | ModeName;
  /** Options also come from replab.yaml, or from the file that the option `file` names. */
  readonly readsOptionsFile?: true;
  /** The default of `--seed`, in place of a random one. */
  readonly seed?: number;
  /** Command lines as users type them. A test runs each of them in two shells. */
  readonly examples: readonly Example[];
  /** True if the command may never end. Then only a `--timeout` that the user gives ends it, and not the default. */
  endless?(input: AnyInput): boolean;
  /** The command runs other command lines. It has no time limit itself, and passes `--timeout` on to each of them. */
  readonly ofOthers?: true;
  /** The longest time that the command waits because of its own options. It is added to the default `--timeout`. */
  waitMs?(input: AnyInput): number;
  /** True if the command removes the cluster. Then its result cannot be saved with the cluster. */
  removesCluster?(input: AnyInput): boolean;
  /** The time that the command gets to undo its work after an interruption. */
  readonly unwindMs?: number;
  /**
   * The command, with its arguments, that shows whether this one took effect. The user needs it after an
   * interruption or a timeout. Commands that change nothing have none, and `cli/log-line.ts` does not log them.
   */
  effectCheck?(input: AnyInput): CommandWords;
  /** A sentence about what goes on after an interruption, if there is more to say than that it may take effect. */
  readonly goesOn?: string;
  /** Throws ReplabError. */
  run(context: Context, input: AnyInput): Promise<CommandResult>;
}

export type AnyInput = InputOf<Args, Options>;
type Args = Readonly<Record<string, Arg<unknown>>>;
type Options = Readonly<Record<string, Option<unknown>>>;

export interface Example {
  readonly run: string;
  readonly does: string;
}

/** `parse` returns the value, or throws a UsageError whose message says what was expected. */
export interface Arg<T> {
  readonly placeholder: string;
  readonly summary: string;
  readonly required: boolean;
  readonly several: boolean;
  /**
   * The argument accepts an empty word. Other arguments refuse it, because it usually comes from a variable that is not
   * set.
   */
  readonly mayBeEmpty?: true;
  /**
   * Options after the first word belong to the words of this argument. Only the last of several arguments can have
   * this.
   */
  readonly verbatim?: true;
  /** The words that completion offers; none if absent. */
  readonly completes?: Completes;
  /** Replaces the rule that `spellings.ts` has for the placeholder. */
  readonly spelling?: Spelling;
  /** `words`: every word that was given for the argument; empty if there is none. */
  parse(words: readonly string[]): T;
}

export interface Option<T> {
  /** One letter, for the form `-o`. */
  readonly short?: string;
  /** Null: a flag without a value. */
  readonly placeholder: string | null;
  readonly summary: string;
  /** The default value, as help shows it; null if the absence of the option has its own meaning. */
  readonly fallback: string | null;
  /** The words that completion offers for the value. */
  readonly completes?: Completes;
  /** As in `Arg`. */
  readonly spelling?: Spelling;
  /** The option may occur several times. `parse` then returns a list for each, and the parser joins the lists. */
  readonly repeats?: true;
  /** Without `repeats`, the last value wins. If the values differ, the user gets a warning with this advice. */
  readonly repeatAdvice?: string;
  /** Its values on the command line follow those of replab.yaml, and do not replace them. */
  readonly addsToFile?: true;
  /** Ignored in replab.yaml, where the key of this name belongs to other commands: a sweep's `verify` need not suit a drill. */
  readonly isCommandLineOnly?: true;
  /** Unless its value is `none`, the command ignores these keys of replab.yaml, which the file has for other commands. */
  readonly replaces?: readonly string[];
  /** `text`: undefined if the option is absent, and `''` for a flag that is present. */
  parse(text: string | undefined): T;
}

export type ValuesOf<T extends Args | Options> = { readonly [K in keyof T]: ReturnType<T[K]['parse']> };

export interface InputOf<A extends Args, O extends Options> {
  readonly args: ValuesOf<A>;
  readonly options: ValuesOf<O>;
}

/** The parts of the process that a command may use. */
export interface Context extends InputSource {
  /** The value of `-c`, else that of REPLAB_CLUSTER, else null. */
  readonly cluster: string | null;
  /** The value of `-c` alone. */
  readonly typedCluster: string | null;
  /** For a command that suggests its own line again: how this user starts replab, and the options that no file gave. */
  readonly typed?: { calledAs(): string; readonly options: Readonly<Record<string, readonly string[]>> };
  /** The path of the replab.yaml that the command has read. */
  readonly optionsFile?: string | undefined;
  /** The shell command under `probe:` or `test:` in that file, unless the user has typed a command after `--`. */
  readonly fileCommand?: string | undefined;
  /** That file has `with`, but this command starts no second store. */
  readonly ignoresSecondStore?: boolean | undefined;
  /** The state directory, which contains the clusters of this user. */
  readonly root: string;
  /** The global `--timeout` in ms. It limits every wait. */
  readonly timeoutMs: number;
  /** The user has given no `--timeout`, so a request may also take the command's `waitMs`. */
  readonly hasDefaultTimeout?: boolean;
  /** The source of random choices. It begins at `--seed`, or at a random seed. The result shows the choices. */
  readonly rng: ChoiceRng;
  readonly isSeedGiven?: boolean;
  /** The result of the previous command line in a lab. `expect` can use it as `last`. */
  readonly last: object | null;
  /** Clusters that the command starts end with this process, even if it crashes. */
  readonly bound: boolean;
  /** False for the command lines of a lab or of a student's answer, which come from a file of another person. */
  readonly startsPrograms: boolean;
  /** The signals of the process go to `handle`, and interrupt nothing, until the command gives them back. */
  takeSignals(handle: (signal: NodeJS.Signals) => void): () => void;
  /** Adds this command line to the log of a cluster that ends before the line does. */
  logLine(cluster: string): void;
  /**
   * Reports in one line what the command does now. It is shown if that takes long. An empty line removes it. Only a
   * terminal shows the lines `above`, such as a table that fills.
   */
  progress(line: string, above?: readonly string[]): void;
  /** Prints text on standard error at once, for facts that the user needs before the result. `--json` hides it, and so does `--quiet` unless it is essential. */
  announce(text: string, isEssential?: boolean): void;
  /** Prints a warning on standard error at once, also with `--json` and `--quiet`, because the user's data or a verdict is at risk. */
  warn(sentence: string): void;
  /** Prints a finished part of the result on standard output. With `--json`, only the result itself is printed. */
  show(text: DocumentResult['text']): void;
  /** Runs another command line in this process, for this command's cluster unless it names another. */
  invoke(words: readonly string[], how?: InvokeOptions): Promise<Invoked>;
  readonly terminal: Terminal;
}

/** For a command that does more than return one result: it opens a screen, or talks with the user. */
export interface Terminal {
  readonly app: Application;
  readonly output: Output;
  /** False with `--json`, in the library, and inside another command. */
  readonly allowsScreen: boolean;
  /** Registers the function that closes an open screen, so that a crash can still print its message. */
  onScreenOpen(close: () => void): void;
  /** Prints a result at once, and returns its exit code. */
  print(result: CommandResult): Promise<number>;
}

/** The context for work that has to be done even after an interruption. */
export function forCleanup(context: Context): Context {
  return { ...context, signal: new AbortController().signal };
}

export interface InvokeOptions {
  /**
   * No user can interrupt the command line or type into it, and the caller shows its output. So a command that never
   * ends or reads standard input is refused at once, and the text has no colours.
   */
  readonly unattended?: boolean;
  /** Takes the warnings of the command line, which would otherwise be printed over the caller's screen. */
  readonly warn?: (sentence: string) => void;
  readonly elsewhere?: Elsewhere;
  /** Ends the command line when it is aborted. The end of the calling command line does the same. */
  readonly signal?: AbortSignal;
}

/** The environment of a command line that runs with its own state directory. */
export interface Elsewhere {
  readonly root: string;
  readonly last: object | null;
  readonly bound: boolean;
  /** The cluster of a prompt at which a student types. Suggested command lines then fit that prompt, and not a shell. */
  readonly promptCluster?: string;
}

/** The exit code of a command line, and the output that it would have printed. */
export interface Invoked {
  readonly exit: number;
  readonly out: string;
  readonly err: string;
  /** For a command line of a lab: the same output in the style `briefStyle`. */
  readonly brief?: Pick<Invoked, 'out' | 'err'>;
  /** The document of the result; null for a stream or for help. */
  readonly document: object | null;
  /** The parts of the error in `err`, if there is one. */
  readonly error?: PrintedError;
}

export type CommandWords = readonly [name: string, ...args: string[]];

export type PrintedError = Readonly<Record<'what' | 'why' | 'fix', string>>;

/** A JSON document. `schema` contains its type and version. */
export interface JsonDocument {
  readonly schema: string;
}

export interface DocumentResult {
  readonly kind: 'document';
  readonly json: JsonDocument;
  /** The text for people, without a newline at the end. `columns`: the width of the terminal, if there is one. */
  text(style: Style, columns?: number): string;
  /**
   * The text contains no text of users, and suggests command lines in backquotes. They are printed in the form in which
   * this user can type them.
   */
  readonly suggests?: true;
  /** The text is Markdown, which is printed as a topic of the help is. */
  readonly isMarkdown?: true;
  /** The text is a user's value. Its control characters are escaped only on a terminal. */
  readonly exact?: true;
  readonly exit?: ExitCode;
  /** Replaces `exit`. It comes from a program of the user, so its number means nothing to replab. */
  readonly programExit?: number;
  /** The text of a command whose standard output belongs to such a program. It is printed on standard error. */
  closing?(style: Style, isQuiet: boolean): string;
  /** Facts that scripts do not want in the text. They are printed on standard error. */
  note?(style: Style): string;
  /** What the user has to do by hand before the commands of `next`. It is printed as a comment above them. */
  readonly firstStep?: string;
  /** Commands that are useful after this one. One that occurs twice is printed once. */
  readonly next?: readonly Advice[];
}

/** Items that are printed as they arrive: as lines for people, or as one JSON document per line. */
export interface StreamResult {
  readonly kind: 'stream';
  readonly items: AsyncIterable<StreamItem>;
  /** A sentence for people, shown if the stream has no items. */
  readonly empty?: string;
  /** The next item is read only when the output can take it, so that a slow pipe does not fill the memory. */
  readonly paced?: boolean;
  /** Called after the last item. If absent, the exit code is 0. */
  exit?(): ExitCode;
}

/** An item of a stream. If `json` or the text is null, that form of the output leaves the item out. */
export interface StreamItem {
  readonly json: unknown;
  /** `columns`: the width of the terminal, if there is one. */
  text(style: Style, columns?: number): string | null;
}

/** A request to run command lines, one after another, from a terminal or from standard input. */
export interface ShellResult {
  readonly kind: 'shell';
  /** A script continues after a line that fails. */
  readonly keepGoing: boolean;
  /** The text before the mark of the prompt. */
  readonly prompt: string;
}

/** The command has shown all that it has to show, through `Context.terminal`. */
export interface ShownResult {
  readonly kind: 'shown';
  readonly exit: number;
}

export type CommandResult = DocumentResult | StreamResult | ShellResult | ShownResult;

/** Ties the types of `run`'s input to the declared arguments and options. */
export function defineCommand<const A extends Args, const O extends Options>(
  command: Omit<
    Command,
    'args' | 'options' | 'run' | 'endless' | 'waitMs' | 'removesCluster' | 'effectCheck'
  > & {
    readonly args: A;
    readonly options: O;
    endless?(input: InputOf<A, O>): boolean;
    waitMs?(input: InputOf<A, O>): number;
    removesCluster?(input: InputOf<A, O>): boolean;
    effectCheck?(input: InputOf<A, O>): CommandWords;
    run(context: Context, input: InputOf<A, O>): Promise<CommandResult>;
  },
): Command {
  return command;
}

import type { ReplabError } from '../../cluster/control/errors/errors.ts';
import type { Style } from '../../lib/style.ts';
import type { Command } from './command.ts';
import type { ParsedCommand } from './parse.ts';

/** The commands that this folder runs, and the texts that name them. `app/main/replab.ts` puts them together. */
export interface Application {
  readonly commands: CommandTable;
  /** The command line that stands for a word of another program, such as `ls` for `ps`; null if there is none. */
  findSynonym(word: string): string | null;
  loadHelp(): Promise<HelpContents>;
  /** The answer to a command line without words. */
  welcome(findRoot: () => string, layout: HelpLayout): Promise<string>;
  /** Reads replab.yaml for a command with `readsOptionsFile`. Throws `usage`, with the line of the mistake. */
  applyOptionsFile(command: Command, typed: ParsedCommand, path: string): Promise<UsedOptionsFile>;
}

/** Commands by name. The parser, the help, the completion and docs/commands.md are made from it. */
export type CommandTable = Readonly<Record<string, CommandRow>>;

export interface CommandRow {
  /** A key of `HelpContents.groups`. */
  readonly group: string;
  /** Imports the command only when it is needed: `get` should not load the code of `up`. */
  load(): Promise<Command>;
}

export type HelpRow = readonly [label: string, text: string];

export interface HelpContents {
  /** The sections of `replab --help`, by title. */
  readonly overview: Readonly<Record<string, readonly HelpRow[]>>;
  /** The titles of the lists of commands in `replab help --all`. */
  readonly groups: Readonly<Record<string, string>>;
  /** What `replab help WORDS` searches besides the commands and the manual. */
  listLessons(): readonly Lesson[];
}

export interface Lesson {
  /** The command line that opens it, without `replab`. */
  readonly id: string;
  readonly name: string;
  readonly summary: string;
  readonly markdown: string;
}

/** The layout of help: its style, its width, and how command lines begin (see `called-as.ts`). */
export interface HelpLayout {
  readonly style: Style;
  readonly width: number;
  readonly called: string;
}

export interface UsedOptionsFile {
  readonly path: string;
  /** The command line, with the options of the file before those that the user typed. */
  readonly parsed: ParsedCommand;
  /** See `Context.fileCommand`. */
  readonly command: string | undefined;
  /** Tells the user what came from the file; empty if nothing did. */
  readonly sentence: string;
  /** See `Context.ignoresSecondStore`. */
  readonly ignoresSecondStore: boolean;
  readonly warnings: readonly string[];
  /** Adds the line of the file to an error about one of its options, which only the command could find. */
  locate(error: ReplabError): ReplabError;
}

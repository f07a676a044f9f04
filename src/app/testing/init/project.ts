/** What the parts of `init` share: the files of the project, and what they find in them. */
import { readUserFile } from '../../../cluster/user-files/read.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { describeFileError, listProjectPaths } from '../../commands/shared/project/project-paths.ts';
import { SourceCode } from './source-code.ts';

export type ProjectKey =
  | 'engine'
  | 'upstream'
  | 'with'
  | 'init'
  | 'setup'
  | 'env'
  | 'serve'
  | 'probe'
  | 'test';

export interface Finding {
  readonly key: ProjectKey;
  /** For `env`: one entry, as `--env` takes it. */
  readonly value: string;
  /** The file that gave the value, or the tool whose migrations it names. */
  readonly source: string;
  /** Absent if the value is certain. Otherwise it is a guess, which becomes a comment, and this clause completes "because …". */
  readonly doubt?: string | undefined;
  /** The value may contain a password or an address, so it must be neither written nor printed. */
  readonly isSensitive?: boolean;
  /** The command runs migrations, itself or through the scripts of package.json. */
  readonly migrates?: true;
}

/** Makes a guess of a finding, or adds to its doubt. Undefined changes nothing. */
export function addDoubt<T extends Finding>(finding: T, doubt: string | undefined): T {
  if (doubt === undefined) return finding;
  return { ...finding, doubt: finding.doubt === undefined ? doubt : `${finding.doubt}, and ${doubt}` };
}

const maxNamed = 6;

/** `a, b and c`; of a long list, the first names `and others`. */
export function joinSome(names: readonly string[]): string {
  return joinWithAnd(names.length > maxNamed ? [...names.slice(0, maxNamed), 'others'] : names);
}

/** The project in the current directory. `init` only reads it. */
export class Project {
  /** The nearest to the top come first. That of a directory ends with a slash. Prisma may keep its configuration in `.config`. */
  readonly paths = [...listProjectPaths('.', Infinity), ...listProjectPaths('.config', 0)];
  readonly #pathSet = new Set(this.paths);
  readonly source = new SourceCode(this.paths);
  readonly warnings = new Set<string>();
  readonly warn = (sentence: string): void => void this.warnings.add(sentence);
  /** Some file could not be read, so `init` does not know all that the project uses. */
  hasSkippedFile = false;
  readonly warnOfSkippedFile = (sentence: string): void => {
    this.hasSkippedFile = true;
    this.warn(sentence);
  };
  readonly warnOfUnreadable = (path: string, error: unknown): void =>
    this.warnOfSkippedFile(`init skips ${path}: ${describeFileError(error)}`);

  has(path: string): boolean {
    return this.#pathSet.has(path);
  }

  find(pattern: RegExp): readonly string[] {
    return this.paths.filter((path) => pattern.test(path));
  }

  /** Empty, with a warning, if the file cannot be read. */
  read(path: string): string {
    return this.readOrWarn(path, () => readUserFile(path, inputLimits.project), '');
  }

  /** A file that cannot be used costs only its own values. */
  readOrWarn<T>(path: string, read: () => T, fallback: T): T {
    try {
      return read();
    } catch (error) {
      this.warnOfUnreadable(path, error);
      return fallback;
    }
  }
}

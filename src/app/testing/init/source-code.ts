/**
 * Asks the project's source code to confirm what other files suggest. A project without a `.env` file may still read
 * DATABASE_URL, and a variable in Compose may belong to another program. `init` takes no new names from the source.
 */
import { readUserFile } from '../../../cluster/user-files/read.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { tryOr } from '../../../lib/try-or.ts';

const sourceFile = /\.(?:[cm]?[jt]s|py|rb|go|php|exs?|rs|java|kt|cs|prisma)$/;
/** Bounds the time in a large project. Configuration lies near the top, which is read first. */
const maxFiles = 3000;

/** `migrate(db)`, `sqlx::migrate!()`, `goose.Up(db, "migrations")` or `//go:embed migrations`. */
const migrationCall =
  /migrat(?:e|ions?|or)(?:\.\w+)?!?\(|["'/]migrations["'/]|go:embed .{0,200}(?:migrat|\.sql)/i;
/** Such a file is no part of the server. */
const toolFile = /(?:^|[/._-])(?:tests?|specs?|e2e|scripts?|seeds?|docs?)[/._-]/;
/** The configuration of a tool, such as drizzle.config.ts or knexfile.js, names the migrations, but does not run them. */
const toolConfig = /(?:\.config|file)\.[cm]?[jt]s$/;

interface Index {
  /** The first file that reads each variable. */
  readonly readers: Map<string, string>;
  migrator?: string;
}

/** Reads the files at the first question, because many projects raise none. */
export class SourceCode {
  readonly #paths: readonly string[];
  #index: Index | undefined;

  constructor(paths: readonly string[]) {
    this.#paths = paths.filter((path) => sourceFile.test(path) && !toolFile.test(path)).slice(0, maxFiles);
  }

  /** The first file that reads the variable. */
  findReader(name: string): string | undefined {
    return this.#load().readers.get(name);
  }

  /** The first file of the server that seems to run migrations. */
  findMigrator(): string | undefined {
    return this.#load().migrator;
  }

  #load(): Index {
    if (this.#index !== undefined) return this.#index;
    const index: Index = { readers: new Map() };
    for (const path of this.#paths) {
      const text = tryOr(() => readUserFile(path, inputLimits.project), '');
      if (!toolConfig.test(path) && migrationCall.test(text)) index.migrator ??= path;
      for (const name of listReadNames(dropComments(text))) index.readers.getOrInsert(name, path);
    }
    this.#index = index;
    return index;
  }
}

/** The names in `env("DB_HOST")` and `process.env.DB_HOST`, but not in `DB_HOST = "localhost"`, or in Flask's `app.config["KEY"]`. */
export function listReadNames(code: string): readonly string[] {
  const matches = code.matchAll(/(?:(?<!app\.config(?:\.get\(|\[))["']|\benv\.)([A-Z][A-Z\d_]{1,200})\b/g);
  return Array.from(matches, ([, name]) => name!);
}

/** The lines of a file without its comments. */
export function dropComments(text: string): string {
  return text.replaceAll(/^[ \t]*(?:#|;|\/\/).*/gm, '');
}

/** Detects values for replab.yaml in the files of the current directory. It only reads them. */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isScalar, visit } from 'yaml';
import { MigrationRefusal } from '../../../../cluster/init/migrations/folder.ts';
import { findMigrationLayout } from '../../../../cluster/init/migrations/layouts.ts';
import { describeError, ReplabError } from '../../../../cluster/control/errors/errors.ts';
import { readUserFile } from '../../../../cluster/user-files/read.ts';
import { readUserYaml } from '../../../../cluster/user-files/yaml.ts';
import { formatChoice } from '../../../../cluster/servers/server-choice.ts';
import { inputLimits } from '../../../../lib/input-limits.ts';
import { messageOf } from '../../../../lib/text.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import { engineWords, findEngineByAlias, findEngineOf } from '../../shared/engine-names.ts';
import { isSensitiveCommand } from './sensitive-command.ts';

export type ProjectKey = 'engine' | 'with' | 'init' | 'setup' | 'env' | 'serve' | 'probe' | 'test';

export interface Detected {
  readonly key: ProjectKey;
  readonly value: string;
  /** The file that gave the value, or the tool whose migrations it names. */
  readonly source: string;
  /** The value may contain a password or an address, so it must be neither written nor printed. */
  readonly isSensitive?: true;
  /** The command runs migrations, which would fail on a schema that `--init` has loaded. */
  readonly migrates?: true;
}

interface Sign {
  /** Matches a relative path. That of a directory ends with a slash. */
  readonly path: RegExp;
  /** Throws if the file cannot be used. */
  read(path: string): readonly Detected[];
}

const signs: readonly Sign[] = [
  { path: /^(?:[^/]+\/){0,2}(?:docker-)?compose[^/]*\.ya?ml$/i, read: readCompose },
  { path: /(?:migrat[^/]*(?:\/[^/]+)?|drizzle|schema)\/$/i, read: readMigrations },
  // Beside a Procfile, package.json often belongs only to the front end.
  { path: /^Procfile$/, read: readProcfile },
  { path: /^package\.json$/, read: readScripts },
];

/** The values come in the order of `signs`, and those nearest to the top of the project first. */
export function detectProject(warn: (sentence: string) => void): readonly Detected[] {
  const paths = listProjectPaths();
  return signs.flatMap((sign) =>
    paths
      .filter((path) => sign.path.test(path))
      .flatMap((path) => {
        try {
          return sign.read(path);
        } catch (error) {
          const why = error instanceof ReplabError ? describeError(error).what : `${messageOf(error)}.`;
          warn(`init skips ${path}: ${why}`);
          return [];
        }
      }),
  );
}

/** Directories with dependencies, build output or the data of tests. */
const ignoredDirectory =
  /^(?:\.(?!devcontainer$|docker$).*|node_modules|vendor|deps|site-packages|target|_?build|dist|testdata|fixtures)$/;
/** Bounds the time of an `init` in a huge tree, such as a home directory. */
const maxDirectories = 5000;

/** Breadth first. It follows no symbolic link to a directory. */
function listProjectPaths(): readonly string[] {
  const [directories, files]: [string[], string[]] = [['./'], []];
  for (const directory of directories) {
    for (const entry of tryOr(() => readdirSync(directory, { withFileTypes: true }), [])) {
      const path = join(directory, entry.name);
      if (!entry.isDirectory()) files.push(path);
      else if (!ignoredDirectory.test(entry.name) && directories.length < maxDirectories)
        directories.push(`${path}/`);
    }
  }
  // The shortest name is the main file: compose.yaml comes before compose.ci.yaml.
  const rank = (path: string): number => path.split('/').length * 1000 + path.length;
  return [...directories, ...files].toSorted((a, b) => rank(a) - rank(b));
}

function readCompose(path: string): readonly Detected[] {
  const found: Detected[] = [];
  visit(readUserYaml('init', path, inputLimits.project).document, {
    Pair(_, { key, value }) {
      if (!isScalar(key) || key.value !== 'image' || !isScalar(value)) return;
      const engine = parseImage(String(value.value));
      if (engine !== null) found.push({ key: 'engine', value: engine, source: path });
    },
  });
  return found;
}

/** `docker.io/bitnami/postgresql:${TAG:-16.4}` is `postgres@16`. Null for an image that is no engine. */
function parseImage(image: string): string | null {
  const expanded = image.replaceAll(/\$\{\w+:?-([^}]{0,255})\}/g, '$1');
  const [name = '', tag = ''] = expanded.split('@')[0]!.split('/').at(-1)!.split(':');
  const word = name
    .replace(/^(?:postgis|pgvector|timescaledb)(?:-ha)?$/, 'postgres')
    .replace(/(?:-stack)?(?:-server)?$/, '');
  const product = engineWords.includes(word) ? word : findEngineByAlias(word);
  const { database } = findEngineOf(product);
  if (product === null || database === null) return null;
  // The tag of these extensions begins with their own version, as in `0.8.0-pg16`.
  const version = (/^(?:pgvector|timescaledb)/.test(name) ? /pg(\d+)/ : /^v?(\d+(?:\.\d+)*)/).exec(tag)?.[1];
  return formatChoice({ product, version: version?.split('.', database.majorParts).join('.') ?? null });
}

function readMigrations(path: string): readonly Detected[] {
  const names = readdirSync(path).filter((name) => !name.startsWith('.'));
  const layout = findMigrationLayout(path, names.toSorted());
  const [code] = layout?.unsupported ?? [];
  if (code !== undefined)
    throw new MigrationRefusal(
      path + code,
      'is a migration in code or a callback, which replab cannot run',
      layout!.tool,
    );
  if (layout === null || layout.sessions.flat().length === 0) return [];
  // Numbered SQL files among migrations in code, such as Django's, are only a part of the schema.
  const hasCode = [...names, ...readdirSync(dirname(path))].some((name) =>
    /^\d.*\.(?:[cm]?[jt]s|py|rb|php|exs|go)$/i.test(name),
  );
  if (layout.isGuess === true && hasCode) return [];
  const source = layout.isGuess === true ? 'numbered SQL files' : `${layout.tool} migrations`;
  return [{ key: 'init', value: path.slice(0, -1), source }];
}

/** replab.yaml gets only the name of a script, because its text may hold a secret. */
function readScripts(path: string): readonly Detected[] {
  const text = readUserFile(path, inputLimits.project);
  const manifest = tryOr(() => JSON.parse(text) as { scripts?: Record<string, unknown> } | null, null);
  if (manifest === null) throw new Error('It is not valid JSON');
  return (['start', 'test'] as const).flatMap((name) => {
    const script = manifest.scripts?.[name];
    // `npm init` writes a test script that only fails.
    if (typeof script !== 'string' || /^\s*$|no test specified/.test(script)) return [];
    return {
      key: name === 'start' ? 'serve' : 'test',
      value: `npm ${name}`,
      source: path,
      ...detectMigrating([manifest.scripts?.[`pre${name}`], script].join(' ')),
    };
  });
}

function detectMigrating(command: string): Pick<Detected, 'migrates'> {
  return /migrat/i.test(command) ? { migrates: true } : {};
}

function readProcfile(path: string): readonly Detected[] {
  const lines = readUserFile(path, inputLimits.project).matchAll(/^(web|test):[ \t]*(\S.*)/gm);
  return [...lines].map(([, name, line]) => {
    const isSensitive = isSensitiveCommand(line!);
    const key = name === 'web' ? 'serve' : 'test';
    return {
      key,
      value: line!.trim(),
      source: path,
      ...(isSensitive && { isSensitive }),
      ...detectMigrating(line!),
    };
  });
}

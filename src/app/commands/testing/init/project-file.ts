/** Writes the replab.yaml of `init`: a line for each detected value, and a commented line for each other. */
import { lstatSync } from 'node:fs';
import { stringify } from 'yaml';
import { usageError } from '../../../../cluster/control/errors/errors.ts';
import { matchExtension } from '../../../../cluster/user-files/read.ts';
import { replaceUserFile } from '../../../../cluster/user-files/replace.ts';
import { advise } from '../../../../lib/advice.ts';
import { escapeControls } from '../../../../lib/controls.ts';
import { fold, textWidth } from '../../../../lib/fold.ts';
import { joinWithAnd } from '../../../../lib/text.ts';
import type { DocumentResult } from '../../command.ts';
import { secondStoreWords } from '../../clusters/second-store.ts';
import { findEngineOf } from '../../shared/engine-names.ts';
import { table } from '../../shared/table.ts';
import { detectProject, type Detected, type ProjectKey } from './detect-project.ts';

const path = 'replab.yaml';

interface TemplateEntry {
  readonly key: ProjectKey;
  readonly comment: string;
  /** The YAML value in the commented line, if no value was detected. */
  readonly sample: string;
}

const template: readonly TemplateEntry[] = [
  {
    key: 'engine',
    comment: 'The database: postgres, mysql, mariadb, redis or etcd. @VERSION is optional.',
    sample: 'postgres',
  },
  {
    key: 'with',
    comment: 'A queue, cache or lock beside the SQL database: redis or valkey.',
    sample: 'redis',
  },
  {
    key: 'init',
    comment:
      'The schema: an SQL file or a migration directory. Leave this out if the server runs its migrations at startup.',
    sample: 'schema.sql',
  },
  {
    key: 'setup',
    comment: 'Or create the schema with your own migration tool.',
    sample: 'npm run migrate',
  },
  {
    key: 'env',
    comment:
      'Your program gets DATABASE_URL, REDIS_URL or both. If it reads other variables, map them here, or it will connect to its usual database. The values are keywords: leader (the whole URL), replicas, host, port, user, password or database. For the store of `with`, write QUEUE_URL: redis, or QUEUE_HOST: "redis,host". Set constants in your shell.',
    sample: '{ DB_URL: leader, DB_HOST: host, DB_PORT: port }',
  },
  {
    key: 'serve',
    comment:
      'Starts your server, which must listen on $PORT. `replab drill` needs it. `run` and `sweep` start it too, unless you pass --serve none.',
    sample: './server --port $PORT',
  },
  {
    key: 'probe',
    comment:
      'For `replab drill`: one request that makes the server write, and fails if the write fails. $REPLAB_PROBE is a new number for each request.',
    sample: `|\n  curl -fsS 127.0.0.1:$PORT/orders -H 'Content-Type: application/json' \\\n    -d '{"item": "book-'$REPLAB_PROBE'"}'`,
  },
  { key: 'test', comment: 'For `replab run` and `replab sweep`: your tests.', sample: 'pytest' },
];

export function writeProjectFile(): DocumentResult {
  const existing = [path, 'replab.yml']
    .map(matchExtension)
    .find((name) => lstatSync(name, { throwIfNoEntry: false }));
  if (existing !== undefined)
    throw usageError(
      'init',
      `${existing} already exists, and init overwrites nothing. Edit it, or remove it first.`,
    );
  const warnings: string[] = [];
  const warn = (sentence: string): void => void warnings.push(sentence);
  const detected = chooseValues(detectProject(warn), warn);
  replaceUserFile('init', path, formatFile(detected));
  const isKnown = (key: string): boolean => detected.some((entry) => entry.key === key);
  const missing = ['engine', 'serve', 'probe'].filter((key) => !isKnown(key));
  const sentences = [
    ...warnings.map((warning) => `warning: ${escapeControls(warning)}`),
    `For a drill, fill in ${joinWithAnd(missing)}.${isKnown('init') ? ' If your server runs its migrations at startup, remove the init line.' : ' Unless your server creates its own schema, also fill in init or setup.'}`,
    `If your program does not read DATABASE_URL ${isKnown('with') ? 'and' : 'or'} REDIS_URL, fill in env, or it will connect to its usual database.`,
  ];
  const rows = detected.map(({ key, value, source }) => [key, value, source]);
  // Most test suites start the application themselves, and would find its port taken.
  const runTests = advise('run', null, [], { serve: isKnown('serve') && 'none' });
  const json = { schema: 'replab.init/1', path, detected, missing, warnings };
  return {
    kind: 'document',
    json,
    text: (style, columns) =>
      [
        `Wrote ${path}.`,
        ...(rows.length === 0 ? [] : ['', table(['KEY', 'VALUE', 'FROM'], rows, style), '']),
        ...sentences.flatMap((sentence) => fold(sentence, textWidth(columns))),
      ].join('\n'),
    next: [advise('drill', null), ...(isKnown('engine') && isKnown('test') ? [runTests] : [])],
  };
}

/** At most one value for each key. */
function chooseValues(found: readonly Detected[], warn: (sentence: string) => void): readonly Detected[] {
  const { engine: engines = [], init = [], serve = [] } = Object.groupBy(found, ({ key }) => key);
  const engine = engines.find(hasSql) ?? engines[0];
  const second = engines.find((other) => hasSql(engine!) && secondStoreWords.includes(nameEngine(other)));
  const started = [engine, second].filter((store) => store !== undefined).map(nameEngine);
  const others = new Set(engines.map(nameEngine).filter((name) => !started.includes(name)));
  if (others.size > 0)
    warn(`The project also has ${joinWithAnd([...others])}, but replab starts only ${joinWithAnd(started)}.`);
  // `web: npm start` in a Procfile migrates if that script does.
  const migratesItself = serve.some(({ value, migrates }) => migrates && value === serve[0]!.value);
  const migrations = migratesItself ? [] : narrowMigrations(init, engine);
  const isClear = migrations.length === 1 && (engine === undefined || hasSql(engine));
  if (!isClear && migrations.length > 0)
    warn(
      `init cannot tell which migrations to load. It has found ${joinWithAnd(migrations.map(({ value }) => value))}.`,
    );
  const chosen: Partial<Record<ProjectKey, Detected | undefined>> = {
    engine,
    with: second && { ...second, key: 'with' },
    init: isClear ? migrations[0] : undefined,
  };
  return template.flatMap(({ key }) => {
    const entry = key in chosen ? chosen[key] : found.find((candidate) => candidate.key === key);
    if (entry?.isSensitive !== true) return entry ?? [];
    warn(
      `The command for ${key} in ${entry.source} may contain a password or an address, so copy it yourself.`,
    );
    return [];
  });
}

/** A project for several databases has a directory for each. Otherwise, a subdirectory is a part of its parent. */
function narrowMigrations(found: readonly Detected[], engine: Detected | undefined): readonly Detected[] {
  const named = found.filter(({ value }) => engine !== undefined && value.includes(nameEngine(engine)));
  const candidates = named.length > 0 ? named : found;
  return candidates.filter(({ value }) => !candidates.some((outer) => value.startsWith(`${outer.value}/`)));
}

function nameEngine({ value }: Detected): string {
  return findEngineOf(value).name;
}

function hasSql({ value }: Detected): boolean {
  return findEngineOf(value).sql.grammar !== undefined;
}

function formatFile(detected: readonly Detected[]): string {
  const commentOut = (lines: readonly string[]): string => lines.map((line) => `# ${line}\n`).join('');
  const blocks = template.map(({ key, comment, sample }) => {
    const value = detected.find((entry) => entry.key === key)?.value;
    const setting =
      value === undefined
        ? commentOut(`${key}: ${sample}`.split('\n'))
        : stringify({ [key]: value }, { lineWidth: 0 });
    return commentOut(fold(comment, 78)) + setting;
  });
  return ['# Options for replab. `replab help running` describes this file.\n', ...blocks].join('\n');
}

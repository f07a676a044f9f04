/**
 * `replab init` writes replab.yaml: the options with which replab tests the user's application against failovers.
 * `detectProject` guesses values from the project's files. Each key of `template` becomes a comment and one of these:
 *
 *     the guess                        in replab.yaml
 *     `npm start`, from package.json   serve: npm start
 *     the same, but with a `risk`      # serve: npm start             (with a warning)
 *     none                             # serve: ./server --port $PORT (the `sample`)
 *
 * The command then prints what it has detected, and what the user must still fill in for a drill (`replab drill`, which
 * sends requests to the application while the database fails over).
 */
import { lstatSync } from 'node:fs';
import { stringify } from 'yaml';
import { usageError } from '../../../../cluster/control/errors/errors.ts';
import { matchExtension } from '../../../../cluster/user-files/read.ts';
import { replaceUserFile } from '../../../../cluster/user-files/replace.ts';
import { advise } from '../../../../lib/advice.ts';
import { shortenToCells } from '../../../../lib/cells.ts';
import { escapeControls } from '../../../../lib/controls.ts';
import { fold, textWidth } from '../../../../lib/fold.ts';
import { joinWithAnd } from '../../../../lib/text.ts';
import type { DocumentResult } from '../../command.ts';
import { table } from '../../shared/table.ts';
import { detectProject } from '../../../project/init/detect-project.ts';
import type { Detected, ProjectKey } from '../../../project/init/project.ts';

const path = 'replab.yaml';

interface TemplateEntry {
  readonly key: ProjectKey;
  readonly comment: string;
  /** The YAML value in the commented line, if no value was detected. */
  readonly sample: string;
  /** A line that is not commented out, in place of the sample, for a project with a sign of a database. */
  readonly fallback?: string;
}

const template: readonly TemplateEntry[] = [
  {
    key: 'engine',
    comment: 'The database: postgres, mysql, mariadb, redis or etcd. @VERSION is optional.',
    sample: 'postgres',
    // An empty value is refused. Without the key, replab would start its built-in nodes, and leave DATABASE_URL as it is.
    fallback: 'engine:\n',
  },
  {
    key: 'upstream',
    comment:
      'Or, for `replab drill` alone: a database that you run on this machine, which the probes write to. Give its URL, HOST:PORT, or the name of an exported variable that has it.',
    sample: 'SHOP_DATABASE_URL',
  },
  {
    key: 'with',
    comment: 'A queue, cache or lock beside the SQL database: redis or valkey.',
    sample: 'redis',
  },
  {
    key: 'check',
    comment:
      'wrong-database refuses a program that may use your own database. split-values fails a sweep if a retry splits a token or id in two. timeouts makes a sweep also test the retries after a timeout.',
    sample: '[wrong-database, split-values]',
    fallback: 'check:\n  - wrong-database\n  - split-values\n  # - timeouts\n',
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
      'Your program gets DATABASE_URL, REDIS_URL or both. If it reads other variables, map them here, or it will connect to its usual database. The values are keywords: leader (the whole URL), replicas, host, port, host:port, user, password, database, a scheme such as postgresql:// (the URL with that scheme), or keep (your own value). For the store of `with`, write QUEUE_URL: redis, or QUEUE_HOST: "redis,host". Any other value is a constant.',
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

export async function writeProjectFile(): Promise<DocumentResult> {
  const existing = [path, 'replab.yml']
    .map(matchExtension)
    .find((name) => lstatSync(name, { throwIfNoEntry: false }));
  if (existing !== undefined)
    throw usageError(
      'init',
      `${existing} already exists, and init overwrites nothing. Edit it, or remove it first.`,
    );

  const {
    values,
    warnings: detectionWarnings,
    downloads,
    needsUpstream,
    usesDatabase,
  } = await detectProject();
  replaceUserFile('init', path, formatFile(values, usesDatabase));

  const detected = listActiveValues(values);
  const isKnown = (key: string): boolean => detected.some((entry) => entry.key === key);
  const missing = ['engine', 'serve', 'probe'].filter((key) => !isKnown(key));
  const warnings = [...detectionWarnings, ...describeRisks(values)];

  const sentences = warnings.map((warning) => `warning: ${escapeControls(warning)}`);
  if (needsUpstream) {
    // replab has no engine for the project's database. `run` and `sweep` need one, but a drill can use the user's server.
    const missingForDrill = missing.map((key) => (key === 'engine' ? 'upstream' : key));
    sentences.push(`For a drill, fill in ${joinWithAnd(missingForDrill)}.`);
  } else {
    if (!usesDatabase)
      sentences.push(
        'The project shows no sign of a database, so replab uses its built-in nodes. If it has one, uncomment engine and check.',
      );
    else if (!isKnown('engine')) sentences.push('replab refuses the file until you fill in engine.');
    sentences.push(`For a drill, fill in ${joinWithAnd(missing)}.${adviseOnSchema(isKnown)}`);
  }
  sentences.push(
    `If your program has the address of its database in other variables, add them to env. replab cannot see an address in its source or configuration.`,
  );

  const nextCommands = downloads.map((engine) => advise('engines', null, ['install', engine]));
  nextCommands.push(advise('drill', null));
  // Suggests `--serve none`: most test suites start the application themselves, and would find its port taken.
  const runTests = advise('run', null, [], { serve: isKnown('serve') && 'none' });
  if ((isKnown('engine') || !usesDatabase) && isKnown('test')) nextCommands.push(runTests);

  const json = { schema: 'replab.init/1', path, detected, missing, warnings };
  return {
    kind: 'document',
    json,
    text: (style, columns) => {
      const lines = [`Wrote ${path}.`];
      if (detected.length > 0)
        lines.push('', table(['KEY', 'VALUE', 'FROM'], listRows(detected, columns), style), '');
      for (const sentence of sentences) lines.push(...fold(sentence, textWidth(columns)));
      return lines.join('\n');
    },
    next: nextCommands,
  };
}

/** The values that are not commented out, in the order of the file, with the fields that `--json` prints. */
function listActiveValues(values: readonly Detected[]): readonly Omit<Detected, 'risk'>[] {
  const active: Omit<Detected, 'risk'>[] = [];
  for (const entry of template)
    for (const { key, value, source, risk, migrates } of values)
      if (key === entry.key && !risk) active.push({ key, value, source, ...(migrates && { migrates }) });
  return active;
}

/** A long value is truncated to fit a terminal, because the file has all of it. */
function listRows(detected: readonly Detected[], columns = Infinity): readonly (readonly string[])[] {
  const sourceWidth = Math.max(...detected.map(({ source }) => source.length));
  const keyAndGapsWidth = 'engine'.length + 4;
  const valueWidth = Math.max(20, columns - sourceWidth - keyAndGapsWidth);
  return detected.map(({ key, value, source }) => [key, shortenToCells(value, valueWidth), source]);
}

function describeRisks(values: readonly Detected[]): readonly string[] {
  const sentences: string[] = [];
  for (const [risk, group] of Map.groupBy(values, (value) => value.risk))
    if (risk !== undefined)
      sentences.push(`init has commented out ${joinWithAnd(group.map(({ key }) => key))}, because ${risk}.`);
  return sentences;
}

function adviseOnSchema(isKnown: (key: ProjectKey) => boolean): string {
  if (isKnown('init')) return ' If your server runs its migrations at startup, remove the init line.';
  return isKnown('setup') ? '' : ' Unless your server creates its own schema, also fill in init or setup.';
}

function formatFile(values: readonly Detected[], usesDatabase: boolean): string {
  const blocks = template.map((entry) => formatBlock(entry, values, usesDatabase));
  return ['# Options for replab. `replab help running` describes this file.\n', ...blocks].join('\n');
}

/** The comment and the setting of one key. */
function formatBlock(
  { key, comment, sample, fallback }: TemplateEntry,
  values: readonly Detected[],
  usesDatabase: boolean,
): string {
  const guesses = values.filter((guess) => guess.key === key);
  const risk = guesses[0]?.risk;
  const notes = risk === undefined ? comment : `${comment} Check this guess first: ${escapeControls(risk)}.`;
  const head = commentOut(fold(notes, 78).join('\n'));
  if (guesses.length === 0 && usesDatabase && fallback !== undefined) return head + fallback;
  if (guesses.length === 0) return head + commentOut(`${key}: ${sample}`);

  const value = key === 'env' ? toEnvMap(guesses) : guesses[0]!.value;
  const setting = stringify({ [key]: value }, { lineWidth: 0 });
  return head + (risk === undefined ? setting : commentOut(setting));
}

/** Splits each value, such as `DB_URL=leader`, at its first `=`. */
function toEnvMap(entries: readonly Detected[]): ReadonlyMap<string, string> {
  return new Map(entries.map(({ value }) => value.split(/=(.*)/, 2) as [string, string]));
}

function commentOut(text: string): string {
  return `${text.trimEnd().replaceAll(/^/gm, '# ')}\n`;
}

/**
 * The text of the replab.yaml that `init` writes. Each key of `template` becomes a comment and one of these:
 *
 *     the finding                      in replab.yaml
 *     `npm start`, from package.json   serve: npm start
 *     the same, but with a `doubt`     # serve: npm start             (below its reason)
 *     none                             # serve: ./server --port $PORT (the `sample`)
 */
import { stringify } from 'yaml';
import { escapeControls } from '../../../lib/controls.ts';
import { fold } from '../../../lib/fold.ts';
import type { Finding, ProjectKey } from './project.ts';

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
      'Your program gets DATABASE_URL, REDIS_URL or both. If it reads other variables, map them here. The values are keywords: leader (the whole URL), replicas, host, port, host:port, user, password, database, a scheme such as postgresql:// (the URL with that scheme), or keep (your own value). A URL takes parameters, as in leader?schema=shop. For the store of `with`, write QUEUE_URL: redis, or QUEUE_HOST: "redis,host". Any other value is a constant.',
    sample: '{ DB_URL: leader, DB_HOST: host, DB_PORT: port }',
  },
  {
    key: 'serve',
    comment:
      'Starts your server, which must listen on $PORT. Build it first. `replab drill` needs it. `run` and `sweep` start it too, unless you pass --serve none.',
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

/** In the order of the file. */
export const projectKeys: readonly ProjectKey[] = template.map(({ key }) => key);

const commentWidth = 78;

export function formatFile(findings: readonly Finding[], usesDatabase: boolean): string {
  const blocks = template.map((entry) => {
    const own = findings.filter(({ key }) => key === entry.key);
    return commentOut(fold(entry.comment, commentWidth).join('\n')) + formatSetting(entry, own, usesDatabase);
  });
  return ['# Options for replab. `replab help running` describes this file.\n', ...blocks].join('\n');
}

/** `DB_URL` and `leader` for the value `DB_URL=leader`. */
export function splitEntry(value: string): readonly [name: string, mapping: string] {
  return value.split(/=(.*)/s, 2) as [string, string];
}

/** The certain findings of one key, and then its guesses, each group below its reason. */
function formatSetting(
  { key, sample, fallback }: TemplateEntry,
  findings: readonly Finding[],
  usesDatabase: boolean,
): string {
  if (findings.length === 0)
    return usesDatabase && fallback !== undefined ? fallback : commentOut(`${key}: ${sample}`);

  const indent = key === 'env' ? '  ' : '';
  const formatLine = ({ value }: Finding): string =>
    indent + stringify(new Map([key === 'env' ? splitEntry(value) : [key, value]]), { lineWidth: 0 });
  const certain = findings.filter(({ doubt }) => doubt === undefined);
  let text = certain.map(formatLine).join('');
  if (key === 'env') text = `env:\n${text}`;
  const replaces = key !== 'env' && certain.length > 0 ? ' It would replace the line above.' : '';

  for (const [doubt, guesses] of Map.groupBy(findings, (finding) => finding.doubt)) {
    if (doubt === undefined) continue;
    const reason = fold(`Commented out, because ${escapeControls(doubt)}.${replaces}`, commentWidth).join(
      '\n',
    );
    text += commentOut(reason) + commentOut(guesses.map(formatLine).join(''));
  }
  return text;
}

function commentOut(text: string): string {
  return `${text.trimEnd().replaceAll(/^/gm, '# ')}\n`;
}

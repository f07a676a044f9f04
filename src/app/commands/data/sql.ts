import { statSync } from 'node:fs';
import { keyRulesOf } from '../../../cluster/client/mode-rules.ts';
import {
  selectorOf,
  asksLeader,
  policyWords,
  refusePolicy,
} from '../../../cluster/client/session/read-policy.ts';
import { resultAs } from '../../../cluster/client/node-connection.ts';
import { checkSqlScript } from '../../../cluster/client/sql-script.ts';
import { parseSqlText, requireTables, summarizeSql, onlyReadsAtServer } from '../../../cluster/client/sql.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { endClientFact } from '../../../cluster/state/unseen-clients.ts';
import { exactDuration } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import { maxHoldMs } from '../../../replication/requests/limits.ts';
import { changesSchema, onlyReads, skimStatements, abridgeSql } from '../../../replication/sql/statements.ts';
import type { SqlText, SqlWriteOp } from '../../../replication/sql/tables.ts';
import { defineCommand, type Context, type DocumentResult, type InputOf } from '../../cli/command.ts';
import { asAppOption, writeAmongTraps } from '../shared/as-app.ts';
import { completesRead } from '../../cli/cluster-words.ts';
import { files } from '../../cli/completes.ts';
import {
  lostNote,
  nameWrite,
  nodeNamed,
  regionOption,
  withUser,
  writtenText,
  type User,
  viewAnswerPosition,
} from '../shared/key-value.ts';
import { withCompletion, flag, lasting, optional, text, nodeOption } from '../../cli/params.ts';
import { listReadNotes, chooseReadPolicy } from './read-options.ts';
import { sessionOptions } from '../shared/session-options.ts';
import { formatResults, formatSqlWarnings } from '../../text/sql-text.ts';
import { checkWord } from '../shared/values.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { advise } from '../../../lib/advice.ts';
import type { SessionWrite, SessionWriteOptions } from '../../../cluster/client/session/contract.ts';
import { readEvent, type ClusterEvent } from '../../../model/event.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { unsupportedByEngine } from '../../../cluster/client/exchange-errors.ts';
import { inAnyMode, nameEngines } from '../../../cluster/servers/engine-lists.ts';
import { engines } from '../../../engines/engines.ts';
import { isBrief } from '../../../lib/style.ts';
import { snapshotToSelect } from '../../../cluster/client/selectors.ts';
import { runs } from '../../cli/abilities.ts';

const schema = 'replab.sql/1';

const args = { statements: optional('STATEMENTS', 'the SQL to run, or - for standard input') };

const options = {
  file: withCompletion(files, text('PATH', 'read the statements from a file, or load a dump')),
  params: text('JSON', 'values for the ? placeholders, such as [1,"ann"]'),
  hold: lasting('hold the transaction open this long before committing'),
  background: flag('with --hold: return as soon as the transaction is open'),
  read: withCompletion(
    completesRead,
    text('WHERE', `for a query: ${policyWords.join(', ')}, or a node; by default, the leader`),
  ),
  at: nodeOption('send the statements only to this node'),
  region: regionOption,
  ...sessionOptions,
  'as-app': asAppOption,
};

type Options = InputOf<typeof args, typeof options>['options'];

const hasSql = inAnyMode(({ descriptor }) => descriptor.accepted.operations.includes('sql'));

export const sqlCommand = defineCommand({
  name: 'sql',
  needs: runs('sql'),
  summary: 'run SQL statements as one transaction',
  notes: [
    'The cluster must be in single-leader mode. Read-only statements can run on any node, with the same options as `get`. All others go to the leader. SQL can read the keys in the table `kv`, but cannot change them. `check` does not see SQL. `replab help sql-tables` lists the limits of SQL on the built-in nodes.',
    `On ${nameEngines(engines, (engine) => hasSql(engine) && !engine.sql.isEmbedded)}, the statements go to the server unchanged, even in multi-leader mode, and the keys are in the table \`replab_kv\` (\`replab.replab_kv\` if the database name is not the default of \`up\`). To call a function that writes, put BEGIN and COMMIT around the SELECT.`,
    '`--file` and standard input also accept a dump from pg_dump, mysqldump, mariadb-dump or sqlite3, optionally gzipped. A file that cannot be one transaction runs statement by statement, prints no rows, and stops at its first error with exit code 9.',
    'Exit code 8: the transaction was rejected and changed nothing. Exit code 9: it may have committed, or may still commit.',
    'With `--hold`, other writes wait for the commit, unless the cluster has `--log-order commit`. After `--background`, `replab sql COMMIT` commits immediately, and prints the outcome. Otherwise the leader commits when the hold expires; `replab wait transactions` waits for that, but reports no outcome.',
    '`--json` describes the last statement that returns rows: `rows` has an object for each row, `count` is their number, and `value` is the first column of the first row. `statements` has the results of all statements.',
  ],
  args,
  options,
  waitMs: (input) => (input.options.hold ?? 0) + allowTimeFor(input.options.file),
  effectCheck: () => ['log'],
  mainOptions: ['file', 'params', 'read', 'at', 'as-app'],
  examples: [
    {
      run: `replab sql "CREATE TABLE users (id INTEGER PRIMARY KEY, name); INSERT INTO users VALUES (1, 'ann')"`,
      does: 'create a table with one row',
    },
    { run: 'replab sql .tables', does: 'list the tables' },
    { run: 'replab sql "SELECT * FROM kv" --read follower', does: 'read the keys from a follower' },
    { run: `replab sql "SELECT value FROM kv WHERE key = ?" --params '["x"]'`, does: 'bind a parameter' },
    { run: 'replab sql "CREATE TABLE notes (line)" --hold 200ms', does: 'commit after 200 ms' },
  ],
  async run(context, { args: { statements }, options: given }) {
    const { sql, path } = chooseStatements(statements, given.file);
    const params = parseParams(given.params);
    const parse = (request: string): SqlText => {
      const asked = parseSqlText(request, params);
      // A mistake that does not depend on the engine is found without a cluster.
      if (onlyReads(request) === onlyReadsAtServer(request)) checkOptions(given, onlyReads(request));
      return asked;
    };
    const asUser = (use: (user: User) => Promise<DocumentResult>): Promise<DocumentResult> =>
      withUser(context, given, (user) => {
        requireTables(user.cluster);
        return use(user);
      });
    if (sql !== undefined) {
      const asked = parse(sql);
      return await asUser((user) => sendRequest(context, user, asked, given));
    }
    const { runSqlFile } = await import('./sql-file.ts');
    const timeoutMs = context.timeoutMs + (context.hasDefaultTimeout === true ? allowTimeFor(given.file) : 0);
    return await runSqlFile(context, path, {
      parse,
      asUser,
      send: (user, asked) =>
        sendRequest({ ...context, timeoutMs }, user, { ...asked, isNumbered: true }, given),
      requestOption: requestOptions.find((name) => given[name] !== null && given[name] !== false),
      at: given.at,
      region: given.region,
    });
  },
});

const requestOptions = ['params', 'hold', 'background', 'read', 'as', 'as-app'] as const;

async function sendRequest(
  context: Context,
  user: User,
  asked: SqlText,
  given: Options,
): Promise<DocumentResult> {
  const { sql } = asked;
  const dialect = user.cluster.kind.engine.sql;
  checkSqlScript(sql, dialect);
  if (given.background && dialect.endsWithClient)
    throw unsupportedByEngine(
      user.cluster,
      '--background',
      'Leave out `--background`, and run the command in another terminal.',
    );
  const reads = dialect.queriesMayWrite ? onlyReadsAtServer(sql, dialect.grammar) : onlyReads(sql);
  checkOptions(given, reads);
  const own = sql === listTables && dialect.listTables ? { sql: dialect.listTables } : asked;
  return await (reads ? query : write)(context, user, own, given);
}

/** The default `--timeout` grows by a second for each 50 kB of a file, which may be compressed. */
function allowTimeFor(file: string | null): number {
  return file === null ? 0 : tryOr(() => Math.floor(statSync(file).size / 50), 0);
}

const listTables = `select name, sql from sqlite_schema
  where type in ('table', 'view') and name not glob 'replab_*' and name not glob 'sqlite_*' order by name`;

type GivenSql =
  | { readonly sql: string; readonly path?: never }
  | { readonly sql?: never; readonly path: string };

function chooseStatements(word: string | null, file: string | null): GivenSql {
  if (file !== null && word !== null) throw usageError('sql', 'Use either STATEMENTS or --file.');
  if (word !== null && /^[\w./-]+\.(?:sql|sql\.gz|dump)$/i.test(word))
    throw usageError('sql', `To run the statements of a file, write --file ${word}.`);
  if (word !== null && /^\s*(\.tables|show\s+tables|\\dt?\+?);?\s*$/i.test(word)) return { sql: listTables };
  if (word !== null && word !== '-') return { sql: checkWord(word, 'value') };
  const path = file ?? word;
  if (path === null)
    throw usageError(
      'sql',
      'The statements are missing: add STATEMENTS, or --file PATH, or - for standard input.',
    );
  return { path };
}

function parseParams(json: string | null): unknown {
  try {
    return json === null ? undefined : JSON.parse(json);
  } catch {
    throw usageError('sql', '--params is not JSON. Write a list such as \'[1, "ann"]\'.');
  }
}

function checkOptions({ hold, background, read, as }: Options, reads: boolean): void {
  if (reads && hold !== null) throw usageError('sql', '--hold needs a statement that writes.');
  if (!reads && read !== null)
    throw usageError(
      'sql',
      '--read is for statements that only read. To choose the node for a write, use --at.',
    );
  if ((hold ?? 0) > maxHoldMs) throw usageError('sql', `--hold is at most ${exactDuration(maxHoldMs)}.`);
  if (background && hold === null) throw usageError('sql', '--background needs --hold DURATION.');
  if (background && as !== null)
    throw usageError(
      'sql',
      '--background does not work with --as, because the session would not learn of the commit.',
    );
}

async function query(
  context: Context,
  { session, cluster }: User,
  asked: SqlText,
  given: Options,
): Promise<DocumentResult> {
  const policy = chooseReadPolicy('sql', given);
  if (policy !== null) refusePolicy(policy, cluster);
  const snapshot =
    policy === null || asksLeader(policy) ? null : await snapshotToSelect([selectorOf(policy)], cluster);
  context.progress('waiting for the rows');
  const read = await session.read(
    { kind: 'query', ...asked },
    { withinMs: context.timeoutMs, ...(policy && { policy }), ...(snapshot && { snapshot }) },
  );
  const answer = summarizeSql(resultAs('sql', read));
  const { node, role, lost, waited, moved } = read;
  const at = viewAnswerPosition(cluster, read.at);
  const ahead = (snapshot && cluster.kind.rules.leader?.ahead(read, snapshot)) ?? [];
  const clauses = [
    `${count(answer.count, 'row')} from ${node}${at === null ? '' : ` at ${at.text}`}`,
    ahead,
    listReadNotes(read),
  ];
  const json = {
    schema,
    cluster: cluster.name,
    kind: 'read',
    ...answer,
    node,
    role,
    at,
    as: session.as,
    waited,
    moved,
    lost,
  };
  return {
    kind: 'document',
    json,
    text: (style) => formatResults(answer.statements, style).join('\n\n'),
    note: (style) => [clauses.flat().join('; '), ...formatSqlWarnings(answer.warnings, style)].join('\n'),
  };
}

async function write(context: Context, user: User, asked: SqlText, given: Options): Promise<DocumentResult> {
  const { session, cluster } = user;
  const op: SqlWriteOp = { kind: 'sql', ...asked, ...(given.hold !== null && { holdMs: given.hold }) };
  const at = given.at === null ? null : await nodeNamed(given.at, cluster, 0, context);
  context.progress(
    `waiting for ${at ?? 'the leader'} to ${given.background ? 'begin' : 'commit'} the transaction`,
  );
  endClientFact(cluster.dir, 'writes-are-recorded');
  const how = { at, withinMs: context.timeoutMs };
  const { done, trapNote } = await writeAmongTraps(cluster, given['as-app'], () =>
    given.background ? leaveOpen(user, op, how) : session.write(op, how),
  );
  if ('event' in done) {
    const json = { schema, cluster: cluster.name, kind: 'open', ...done, holdMs: given.hold };
    return {
      kind: 'document',
      json,
      text: (style) =>
        `${style.good('open')} at ${done.node}, which commits it after ${exactDuration(given.hold!)}`,
      next: [advise('sql', cluster.name, ['COMMIT'])],
    };
  }
  const answer = summarizeSql(resultAs('sql', done));
  const { node, copies, lost } = done;
  const position = viewAnswerPosition(cluster, done.at);
  const of = keyRulesOf(cluster).replicas;
  const isSchemaOnly = skimStatements(asked.sql).every(changesSchema);
  const changed = isSchemaOnly ? '' : `; ${count(answer.changed, 'row')} changed`;
  const spread = `on ${copies} of ${count(of, 'node')}${changed}`;
  const json = {
    schema,
    cluster: cluster.name,
    kind: 'write',
    ...answer,
    node,
    at: position,
    copies,
    of,
    as: session.as,
    lost,
  };
  return {
    kind: 'document',
    json,
    text: (style) =>
      [
        ...formatResults(answer.statements, style).map((rows) => `${rows}\n`),
        isBrief(style) ? `ok, ${spread}` : writtenText(`${nameWrite(cluster, done)}, ${spread}`, style),
        ...formatSqlWarnings(answer.warnings, style),
      ].join('\n'),
    note: () => lostNote(lost) || trapNote,
  };
}

interface OpenTransaction {
  readonly node: NodeId;
  /** The number of the event `transaction-open`. */
  readonly event: number;
}

/**
 * Sends a held transaction, and ends the session as soon as a node reports that it is open. A node finishes a request
 * that it has begun, even if the client is gone. If the transaction ends first, the result is its answer.
 */
async function leaveOpen(
  { session, cluster }: User,
  op: SqlWriteOp,
  how: SessionWriteOptions,
): Promise<OpenTransaction | SessionWrite> {
  const { events: after } = await cluster.freshSnapshot();
  const opened = Promise.withResolvers<OpenTransaction>();
  const sql = abridgeSql(op.sql);
  const onItem = ({ name, node, seq, fields }: ClusterEvent): void => {
    if (name === 'transaction-open' && fields.sql === sql && fields.forMs === op.holdMs)
      opened.resolve({ node: node!, event: seq });
  };
  cluster
    .request('events', { after, follow: true }, { onItem: (event) => onItem(readEvent(event)) })
    .catch(opened.reject);
  const written = session.write(op, how);
  try {
    return await Promise.race([opened.promise, written]);
  } finally {
    session.close();
    await written.catch(() => {});
  }
}

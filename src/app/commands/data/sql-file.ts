import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { isDown, endpointIn, targetIn } from '../../../cluster/client/cluster-view.ts';
import { DumpError, type DumpText } from '../../../cluster/init/dumps/contract.ts';
import { describeSecondAttempt } from '../../../cluster/init/dumps/sentences.ts';
import { Spool } from '../../../cluster/init/dumps/spool.ts';
import type { NamedText } from '../../../cluster/init/dumps/unpack.ts';
import { summarizeSql } from '../../../cluster/client/sql.ts';
import { hasErrorCode, ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { guardAttached } from '../../../cluster/servers/attached/guard.ts';
import { findEngine } from '../../../engines/engines.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { decodeFile } from '../../../lib/decode-file.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { count, exceedsJsonBytes } from '../../../lib/text.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { SqlText } from '../../../replication/sql/tables.ts';
import type { Context, DocumentResult } from '../../cli/command.ts';
import {
  loadDumpFiles,
  locateDumpError,
  spoolInput,
  readDump,
  type DumpFile,
} from '../../../cluster/init/dump-file.ts';
import { nodeNamed, writtenText, type User } from '../shared/key-value.ts';
import { formatSqlWarnings } from '../../text/sql-text.ts';
import { waitForSilentNodes, listSilentSoleWriters } from '../../../cluster/client/await-answers.ts';

/** The parts of the command `sql` that a file needs too. */
export interface SqlFileInput {
  /** Throws `usage`. */
  parse(sql: string): SqlText;
  asUser(use: (user: User) => Promise<DocumentResult>): Promise<DocumentResult>;
  /** Sends one request. */
  send(user: User, asked: SqlText): Promise<DocumentResult>;
  /** An option that the user has given, and that only a request has. */
  readonly requestOption: string | undefined;
  readonly at: string | null;
  readonly region: string | null;
}

/** A refusal of a file's request ends with the number of its statement, and with the SQLSTATE if that is known. */
const numberedRefusal = /^(.*?)(?: \(statement (\d+)(?:, state (\w+))?\))?$/s;

/** A file is one transaction if it can be. Otherwise it runs as `--init` runs it. */
export async function runSqlFile(
  context: Context,
  path: string,
  input: SqlFileInput,
): Promise<DocumentResult> {
  const spool = new Spool();
  try {
    const given = await spoolInput(context, spool, path);
    const sql = decodeRequest(given.text);
    const asked = sql === null ? null : input.parse(sql);
    return await input.asUser((user) => runStored(context, user, { spool, given, asked }, input));
  } finally {
    spool.close();
  }
}

/** Null for a file that is too large for a request, or is no text. */
function decodeRequest(text: DumpText): string | null {
  if (text.length > inputLimits.sql.bytes) return null;
  const decoded = decodeFile(Buffer.from(text.read(0, text.length), 'latin1'), { keepLineEnds: true });
  if ('wrong' in decoded || exceedsJsonBytes(decoded.text, inputLimits.sql.bytes)) return null;
  const sql = decoded.text;
  // A comment ends only at LF, so it would swallow the rest of a file whose lines end with CR alone.
  return sql.includes('\n') || !/(?:^|[\r;]) *--/.test(sql) ? sql : sql.replaceAll('\r', '\n');
}

async function runStored(
  context: Context,
  user: User,
  stored: { readonly spool: Spool; readonly given: NamedText; readonly asked: SqlText | null },
  input: SqlFileInput,
): Promise<DocumentResult> {
  const { cluster } = user;
  const { spool, given } = stored;
  let { asked } = stored;
  if (cluster.attached !== undefined)
    guardAttached(cluster.attached, cluster.name, cluster.kind.descriptor, { kind: 'sql', sql: '' });
  const { dumps, title } = findEngine(cluster.kind.engine.name)!;
  if (dumps === undefined) {
    if (asked !== null) return await input.send(user, asked);
    throw usageError('sql', `${given.source} is no text that fits one request, and ${title} loads no dumps.`);
  }
  const setting = { config: cluster.spec.config ?? {}, asTransaction: false };
  const read = await readDump(context, spool, await dumps.loadReader(), given, setting);
  if (read.upPart !== undefined && asked !== null) {
    const sql = decodeRequest(read.upPart);
    asked = sql === null ? null : input.parse(sql);
  }
  if ('file' in read) {
    const { dump, warnings } = read.file;
    for (const warning of warnings) context.announce(escapeControls(`warning: ${warning}`), true);
    const result = await runChecked(context, user, read.file, dump.fitsRequest ? asked : null, input);
    if (warnings.length === 0) return result;
    const { warnings: later = [] } = result.json as { readonly warnings?: readonly string[] };
    const json = { ...result.json, warnings: [...warnings, ...later] };
    return { ...result, json };
  }
  const refusal = new ReplabError('sql-error', { ...read.refusal });
  if (!read.mayBeRequest || asked === null) throw refusal;
  return await input
    .send(user, asked)
    .catch((other: unknown) =>
      Promise.reject(hasErrorCode(other, 'sql-error', 'sql-not-allowed') ? refusal : other),
    );
}

async function runChecked(
  context: Context,
  user: User,
  file: DumpFile,
  asked: SqlText | null,
  input: SqlFileInput,
): Promise<DocumentResult> {
  const { requestOption } = input;
  const warnings: string[] = [];
  try {
    if (asked !== null) return await input.send(user, asked);
  } catch (error) {
    if (!hasErrorCode(error, 'sql-error', 'sql-not-allowed')) throw addLine(file, error);
    const [, detail, , state = ''] = numberedRefusal.exec(String(error.given.detail))!;
    if (requestOption !== undefined || !file.dump.mayLoadAfter(state, detail!)) throw addLine(file, error);
    if (file.dump.drawsValues === true) warnings.push(describeSecondAttempt(detail!));
  }
  if (requestOption !== undefined)
    throw usageError(
      'sql',
      `--${requestOption} needs one request, but ${file.source} is a dump or has several transactions.`,
    );
  if (file.statementCount === 0) throw usageError('sql', 'The text contains no statement.');
  return await loadFile(context, user.cluster, file, input, warnings);
}

function addLine(file: DumpFile, error: unknown): unknown {
  if (!hasErrorCode(error, 'sql-error', 'partly-done')) return error;
  const { source, dump, statementCount } = file;
  if (typeof error.given.line === 'number') return new ReplabError(error.code, { ...error.given, source });
  const [, words, given] = numberedRefusal.exec(String(error.given.detail))!;
  const innerCount = statementCount - (dump.isWrapped ? 2 : 0);
  let left = (innerCount === 1 ? 1 : Number(given)) + (dump.isWrapped ? 1 : 0);
  for (const { at } of dump.listStatements())
    if ((left -= 1) === 0)
      return new ReplabError(error.code, {
        ...error.given,
        ...locateDumpError(file, new DumpError(at, words!)),
      });
  return error;
}

async function loadFile(
  context: Context,
  cluster: ClusterConnection,
  file: DumpFile,
  { at, region }: SqlFileInput,
  earlier: readonly string[],
): Promise<DocumentResult> {
  const snapshot = await waitForSilentNodes(cluster, at === null ? listSilentSoleWriters : () => []);
  const node = at === null ? snapshot.health.shards[0]!.writers[0] : await nodeNamed(at, cluster, 0, context);
  const facts = { cluster: cluster.name };
  if (node === undefined)
    throw (
      cluster.kind.rules.leader?.missing(facts) ??
      new ReplabError('unavailable', { ...facts, detail: 'no node takes writes' })
    );
  const requireRunning = (wanted: NodeId): void => {
    const { state } = snapshot.nodes.find(({ id }) => id === wanted)!;
    if (isDown({ state })) throw new ReplabError('node-down', { ...facts, node: wanted, state });
  };
  requireRunning(node);
  const engine = findEngine(cluster.kind.engine.name)!;
  const { changed, warnings } = await loadDumpFiles({ ...context, engine }, cluster, [file], {
    node,
    others: at === null ? snapshot.nodes.map(({ id }) => id).filter((id) => id !== node) : [],
    region,
    findAddress(wanted) {
      requireRunning(wanted);
      return targetIn(snapshot, wanted, endpointIn(cluster, region))?.address;
    },
    // If the only statement is refused, no earlier one can stay in effect.
    refuse: (location, isOfLine) =>
      new ReplabError(isOfLine && file.statementCount === 1 ? 'sql-error' : 'partly-done', {
        ...facts,
        ...location,
      }),
  });
  const { statementCount } = file;
  const loaded = { changed, warnings: [...new Set([...earlier, ...warnings])] };
  const noRows = summarizeSql({ kind: 'sql', statements: [], warnings: [] });
  const json = { schema: 'replab.sql/1', ...facts, kind: 'load', ...noRows, ...loaded, statementCount, node };
  const receipt = `loaded ${count(statementCount, 'statement')} at ${node}; ${count(loaded.changed, 'row')} changed`;
  return {
    kind: 'document',
    json,
    text: (style) => [writtenText(receipt, style), ...formatSqlWarnings(loaded.warnings, style)].join('\n'),
  };
}

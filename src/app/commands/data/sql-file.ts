import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { isDown, placeIn, targetIn } from '../../../cluster/client/cluster-view.ts';
import { DumpError, type Dump } from '../../../cluster/client/dumps/contract.ts';
import { summarizeSql } from '../../../cluster/client/sql.ts';
import { hasErrorCode, ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { guardAttached } from '../../../cluster/servers/attached/guard.ts';
import { findEngine } from '../../../engines/engines.ts';
import { count } from '../../../lib/text.ts';
import type { Context, DocumentResult } from '../command.ts';
import {
  checkDumpOfLab,
  loadDumpFile,
  locateDumpError,
  unpackDump,
  type DumpFile,
} from '../shared/dump-file.ts';
import { nodeNamed, writtenText, type User } from '../shared/key-value.ts';
import { formatSqlWarnings } from '../shared/sql-text.ts';

export interface SqlFileInput {
  readonly source: string;
  readonly bytes: Buffer;
  /** Sends the file as one request; null if it is no text of that size. */
  readonly request: (() => Promise<DocumentResult>) | null;
  /** An option that the user has given, and that only a request has. */
  readonly requestOption: string | undefined;
  readonly at: string | null;
  readonly region: string | null;
}

/** A file is one transaction if it can be. Otherwise it runs as the engine's own client would run it. */
export async function runSqlFile(context: Context, user: User, input: SqlFileInput): Promise<DocumentResult> {
  const { cluster } = user;
  const { request, requestOption } = input;
  if (cluster.attached !== undefined)
    guardAttached(cluster.attached, cluster.name, cluster.kind.face, { kind: 'sql', sql: '' });
  const { dumps, title } = findEngine(cluster.kind.engine.name)!;
  if (dumps === undefined) {
    if (request !== null) return await request();
    throw usageError('sql', `${input.source} is no text that fits one request, and ${title} loads no dumps.`);
  }
  const reader = await dumps.loadReader();
  const unpacked = await unpackDump(context, reader, input.source, input.bytes);
  let dump: Dump | undefined;
  try {
    dump = reader.read(unpacked.text);
    checkDumpOfLab(context, dump);
  } catch (error) {
    const refusal = new ReplabError('sql-error', locateDumpError(unpacked, error));
    if (dump !== undefined || request === null) throw refusal;
    // A server accepts some texts that its client would not send.
    return await request().catch((other: unknown) =>
      Promise.reject(hasErrorCode(other, 'sql-error', 'sql-not-allowed') ? refusal : other),
    );
  }
  const file = { ...unpacked, dump };
  if (request !== null && dump.fitsRequest !== 'never') {
    try {
      return await request();
    } catch (error) {
      const mayLoad = dump.fitsRequest === 'perhaps' && requestOption === undefined;
      if (!mayLoad || !hasErrorCode(error, 'sql-error', 'sql-not-allowed')) throw addLine(file, error);
    }
  }
  if (requestOption !== undefined)
    throw usageError(
      'sql',
      `--${requestOption} needs one request, but ${file.source} is a dump or has several transactions.`,
    );
  if (dump.statements.length === 0) throw usageError('sql', 'The text contains no statement.');
  return await loadFile(context, cluster, file, input);
}

/** A refusal ends with the number of its statement. */
function addLine(file: DumpFile, error: unknown): unknown {
  if (!hasErrorCode(error, 'sql-error', 'partly-done')) return error;
  const { source, dump } = file;
  if (typeof error.given.line === 'number') return new ReplabError(error.code, { ...error.given, source });
  const [, words, number] = /^(.*?)(?: \(statement (\d+)\))?$/s.exec(String(error.given.detail))!;
  const { inner } = dump;
  const statement = inner[inner.length === 1 ? 0 : Number(number) - 1];
  if (statement === undefined) return error;
  return new ReplabError(error.code, {
    ...error.given,
    ...locateDumpError(file, new DumpError(statement.at, words!)),
  });
}

async function loadFile(
  context: Context,
  cluster: ClusterConnection,
  file: DumpFile,
  { at, region }: SqlFileInput,
): Promise<DocumentResult> {
  const snapshot = await cluster.freshSnapshot();
  const node = at === null ? snapshot.health.shards[0]!.writers[0] : await nodeNamed(at, cluster, 0, context);
  const facts = { cluster: cluster.name };
  if (node === undefined)
    throw (
      cluster.kind.rules.leader?.missing(facts) ??
      new ReplabError('unavailable', { ...facts, detail: 'no node takes writes' })
    );
  const { state } = snapshot.nodes.find(({ id }) => id === node)!;
  if (isDown({ state })) throw new ReplabError('node-down', { ...facts, node, state });
  const loaded = await loadDumpFile(context, cluster, file, {
    node,
    others: at === null ? snapshot.nodes.map(({ id }) => id).filter((id) => id !== node) : [],
    region,
    findAddress: (wanted) => targetIn(snapshot, wanted, placeIn(cluster, region))?.address,
  }).catch((error: unknown) => {
    throw new ReplabError('partly-done', { ...facts, ...locateDumpError(file, error) });
  });
  const statementCount = file.dump.statements.length;
  const noRows = summarizeSql({ kind: 'sql', statements: [], warnings: [] });
  const json = { schema: 'replab.sql/1', ...facts, kind: 'load', ...noRows, ...loaded, statementCount, node };
  const receipt = `loaded ${count(statementCount, 'statement')} at ${node}; ${count(loaded.changed, 'row')} changed`;
  return {
    kind: 'document',
    json,
    text: (style) => [writtenText(receipt, style), ...formatSqlWarnings(loaded.warnings, style)].join('\n'),
  };
}

import type { ClusterConnection as Connection } from '../../../cluster/client/cluster-connection.ts';
import { Session } from '../../../cluster/client/session.ts';
import type { SessionRead, SessionWrite } from '../../../cluster/client/session/contract.ts';
import {
  keptGuarantees,
  parseGuarantees,
  guaranteeWords,
} from '../../../cluster/client/session/guarantees.ts';
import {
  parseReadPolicy,
  refusePolicy,
  type ReadPolicy,
} from '../../../cluster/client/session/read-policy.ts';
import { resultAs, siblingsIn, valueIn } from '../../../cluster/client/node-connection.ts';
import { checkSqlScript } from '../../../cluster/client/sql-script.ts';
import { parseSqlText, requireTables, summarizeSql } from '../../../cluster/client/sql.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { endClientFact } from '../../../cluster/state/unseen-clients.ts';
import { createChoiceRng } from '../../../lib/choice-rng.ts';
import { waitable } from '../../../lib/duration.ts';
import { editVerbs, type ValueEdit } from '../../../replication/requests/edit.ts';
import { maxHoldMs } from '../../../replication/requests/limits.ts';
import { positionView } from '../../../replication/log/position-view.ts';
import type { WriteOp } from '../../../replication/requests/request.ts';
import { onlyReads } from '../../../replication/sql/statements.ts';
import { refuseReplicaOptions } from '../../commands/shared/replica-options.ts';
import { checkWord } from '../../commands/shared/values.ts';
import type { Client, ClientOptions, Done, PutOptions, SqlDone, SqlOptions, WriteDone } from './client.ts';
import { lowerAscii, respellWords } from '../../../lib/spelling.ts';
import { respellAs } from '../../cli/spellings.ts';
import { levelWords } from '../../../replication/requests/levels.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';

function checkEdit(typed: ValueEdit): ValueEdit {
  const verb = lowerAscii(typeof typed?.verb === 'string' ? typed.verb : '');
  if (Object.hasOwn(editVerbs, verb)) return { ...typed, verb } as ValueEdit;
  throw new ReplabError('usage', { message: "An edit is an object such as { verb: 'add', name: 'milk' }." });
}

export function createClient(connection: Connection, options: ClientOptions): Client {
  const withinMs = waitable(options.timeoutMs ?? 10_000);
  const session = openClientSession(connection, options);
  // The operations of a session run one after another, because each one depends on the data that earlier ones have
  // seen.
  const turns = new SerialQueue();
  const write = (op: WriteOp, { at, w }: PutOptions = {}): Promise<SessionWrite> => {
    refuseReplicaOptions({ w }, connection);
    const parts = w === undefined ? {} : { level: respellAs(String(w), levelWords) };
    noteUnrecordedWrite(connection);
    return turns.run(() => session.write(op, { at: respellIfGiven(at), withinMs, parts }));
  };
  return {
    async get(key, { read: elsewhere, r, replicas } = {}) {
      refuseReplicaOptions({ r, replicas }, connection);
      const op = { kind: 'get', key: checkWord(key, 'key') } as const;
      const policy = elsewhere === undefined ? {} : { policy: policyFor(elsewhere, connection) };
      const parts = {
        ...(r === undefined ? {} : { level: respellAs(String(r), levelWords) }),
        ...(replicas === undefined ? {} : { replicas: replicas.map(lowerAscii) }),
      };
      const answered = await turns.run(() => session.read(op, { withinMs, parts, ...policy }));
      const values = siblingsIn(answered) ?? [valueIn(answered)].filter((value) => value !== null);
      return { ...readDoneOf(answered), value: valueIn(answered), values };
    },
    async put(key, value, how = {}) {
      const op = { kind: 'put', key: checkWord(key, 'key'), value: checkWord(value, 'value') } as const;
      const answered = await write(op, how);
      return { ...writeDoneOf(answered), values: siblingsIn(answered) ?? [value] };
    },
    async del(...names) {
      const answered = await write({ kind: 'del', keys: names.map((key) => checkWord(key, 'key')) });
      return { ...writeDoneOf(answered), deleted: resultAs('count', answered).count };
    },
    async incr(key, by = 1) {
      const answered = await write({ kind: 'incr', key: checkWord(key, 'key'), by: String(by) });
      return { ...writeDoneOf(answered), value: resultAs('integer', answered).value };
    },
    async edit(key, typed, how) {
      const edit = checkEdit(typed);
      const answered = await write({ kind: 'edit', key: checkWord(key, 'key'), edit }, how);
      return { ...writeDoneOf(answered), value: valueIn(answered) };
    },
    async cas(key, expected, value) {
      const answered = await write({
        kind: 'cas',
        key: checkWord(key, 'key'),
        expected: expected === null ? null : checkWord(expected, 'value'),
        value: value === null ? null : checkWord(value, 'value'),
      });
      const { swapped, value: held } = resultAs('cas', answered);
      return { ...writeDoneOf(answered), swapped, value: held };
    },
    sql: (statements, how = {}) =>
      turns.run(() => runSql({ session, connection, withinMs }, statements, how)),
    token: () => session.token(),
    learn: (token) => session.learn(token),
    get counts() {
      return session.counts;
    },
    close: () => session.close(),
  };
}

async function runSql(
  { session, connection, withinMs }: { session: Session; connection: Connection; withinMs: number },
  statements: string,
  { params, read, at, holdMs = 0 }: SqlOptions,
): Promise<SqlDone> {
  requireTables(connection);
  const text = parseSqlText(statements, params);
  checkSqlScript(statements, connection.kind.engine.sql);
  if (!Number.isInteger(holdMs) || holdMs < 0 || holdMs > maxHoldMs)
    throw new ReplabError('usage', { message: `holdMs is a whole number from 0 to ${maxHoldMs}.` });
  const reads = onlyReads(statements);
  const policy = read === undefined ? {} : { policy: policyFor(read, connection) };
  const op = { kind: 'sql', ...text, ...(holdMs > 0 && { holdMs }) } as const;
  if (!reads) noteUnrecordedWrite(connection);
  const answered = reads
    ? await session.read({ kind: 'query', ...text }, { withinMs, ...policy })
    : await session.write(op, { at: respellIfGiven(at), withinMs: withinMs + holdMs });
  const copies = reads ? null : answered.copies;
  return { ...doneOf(answered), ...summarizeSql(resultAs('sql', answered)), copies };
}

function respellIfGiven(typed: string | null = null): string | null {
  return typed === null ? null : respellWords(typed);
}

/** `lost` reads the disks of the built-in nodes, so it sees all their writes. */
function noteUnrecordedWrite({ kind, dir }: Connection): void {
  if (!kind.engine.logsEntries) endClientFact(dir, 'writes-are-recorded');
}

function policyFor(text: string, connection: Connection): ReadPolicy {
  const policy = parseReadPolicy(respellWords(text));
  refusePolicy(policy, connection);
  return policy;
}

function doneOf({ node, at, lost, holders, standIns = [] }: SessionRead | SessionWrite): Done {
  return { node, at: positionView(at), lost, ...(holders && { holders, standIns }) };
}

function writeDoneOf(answered: SessionWrite): WriteDone {
  return { ...doneOf(answered), copies: answered.copies };
}

function readDoneOf(answered: SessionRead) {
  const { role, waited, moved, indeterminate } = answered;
  return { ...doneOf(answered), role, waited, moved, indeterminate };
}

function openClientSession(connection: Connection, options: ClientOptions): Session {
  const { as = null, guarantees = [], read, seed = 0 } = options;
  const { region = null, showEpoch = false, waitMs } = options;
  return new Session(connection, {
    as,
    guarantees:
      guarantees.length === 0
        ? []
        : keptGuarantees(
            parseGuarantees(guarantees.map((word) => respellAs(word, guaranteeWords)).join(',')),
            connection,
          ),
    ...(read === undefined ? {} : { read: policyFor(read, connection) }),
    region: respellIfGiven(region),
    showEpoch,
    rng: createChoiceRng(seed),
    ...(waitMs === undefined ? {} : { waitMs: waitable(waitMs) }),
  });
}

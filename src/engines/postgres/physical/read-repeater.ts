/**
 * The leader's part of the check `stale-reads`. A read at a replica is *suspect* if the replica may have lacked a write. This
 * repeats such a read at the leader, and compares the rows: if the replica gave a balance of 10 and the leader gives 20, the
 * result is `differs`. It is `unknown`, with a reason, if the read cannot be repeated safely and exactly.
 * One of the *holder* connections exports a snapshot at once, so that few later writes are in it. The read then waits for
 * its turn on the *runner* connection, which imports that snapshot.
 */
import type pg from 'pg';
import type { Endpoint } from '../../../cluster/state/attachment.ts';
import { readPgAnswer, type PgRawAnswer } from '../../../wire/postgres/reads/answer.ts';
import { namePgReadTables, pgReadTablesQuestion } from '../../../wire/postgres/reads/questions.ts';
import {
  asksForPgOrder,
  computesPgSettingName,
  countPgDatalessColumns,
  type PgSuspectRead,
} from '../../../wire/postgres/reads/repeatable.ts';
import { PgSources } from '../../../wire/postgres/reads/sources.ts';
import { compareAnswers, type Compared } from '../../../wire/reads/compare-answers.ts';
import { answerTooLong, maxAnswerBytes, type Repeated } from '../../../wire/reads/read.ts';
import type { ReplayPoint } from '../../../wire/reads/visibility.ts';
import { type PgConnection, quotePgText } from '../connection.ts';
import { SharedPgConnection } from './shared-connection.ts';

const maxSnapshots = 8;

/** With `row_security = off`, a query fails if a policy would filter its rows, so the result is `unknown`. */
const begin = `begin isolation level repeatable read read only; set local row_security = off;
  set local statement_timeout = '5s'; set local lock_timeout = '1s'`;
const settingsNotCopied =
  /_timeout$|^(?:default_)?transaction_|^(?:row_security|exit_on_error|synchronous_commit)$/;

const exportSnapshot = `${begin}; set local idle_in_transaction_session_timeout = 0;
  select pg_catalog.pg_export_snapshot() id, pg_catalog.pg_current_snapshot() edges where not pg_catalog.pg_is_in_recovery()`;
/** After TRUNCATE or a rewrite, a table looks empty to an older snapshot. */
const findRewritten = `select 1 from pg_lock_status() join pg_class on oid = relation
  where pid = pg_backend_pid() and relfilenode not in (0, pg_relation_filenode(oid))`;

interface Snapshot {
  readonly id: string;
  /** `xmin:xmax:running,ids` */
  readonly edges: string;
}

export class PgReadRepeater {
  readonly #runner: SharedPgConnection;
  readonly #holders: readonly SharedPgConnection[];

  constructor(endpoint: Endpoint) {
    this.#runner = new SharedPgConnection(endpoint);
    this.#holders = Array.from({ length: maxSnapshots }, () => new SharedPgConnection(endpoint));
  }

  repeat(read: PgSuspectRead): Promise<Repeated> {
    const customSettings = read.settings.map(([name]) => name).filter((name) => name.includes('.'));
    const idlest = this.#holders.reduce((best, holder) => (holder.load < best.load ? holder : best));
    return idlest.use(read.database, [], async (holder) => {
      const [snapshot] = await holder.query<Snapshot>(exportSnapshot);
      if (snapshot === undefined) return { kind: 'unknown', reason: 'the cluster had no leader' };
      return await this.#runner.use(read.database, customSettings, (runner) =>
        compareWithLeader(runner, read, snapshot),
      );
    });
  }

  close(): void {
    for (const connection of [this.#runner, ...this.#holders]) connection.close();
  }
}

async function compareWithLeader(
  connection: PgConnection,
  read: PgSuspectRead,
  snapshot: Snapshot,
): Promise<Repeated> {
  // The replica may have older definitions, so only the leader's catalog can say what the repeat would run.
  const sources = new PgSources(read.text);
  await connection.query(begin);
  for (const question of sources.listQuestions()) {
    const { results, error } = await connection.send(question);
    if (error !== null) return explainError(error);
    sources.addAnswer(results[0]!.rows);
  }
  if (sources.danger !== null) return { kind: 'unknown', reason: sources.danger };
  if (computesPgSettingName(sources.texts))
    return { kind: 'unknown', reason: 'it computes the name of a setting, so the leader may lack its value' };

  // A result with a `kind` is a verdict already, and has no rows.
  const first = await runOnce(connection, read, snapshot);
  if ('kind' in first) return first;
  const evidence = { tables: sources.hidesTables ? null : first.tables, snapshot: readEdges(snapshot) };
  if (read.errorCode !== null) return { kind: 'differs', ...evidence, detail: 'the leader gave no error' };

  const atReplica = readPgAnswer(read.answer).rows;
  const shape = { isOrdered: asksForPgOrder(sources.texts), dataless: countPgDatalessColumns(read.text) };
  const compare = ({ rows }: PgRawAnswer): Compared =>
    compareAnswers(atReplica, [first.rows, rows], first.columns, shape);
  const readsNoTable = evidence.tables?.length === 0;
  if (readsNoTable || compare(first).kind === 'same') return { kind: 'same' };

  // A second run shows which values vary by themselves, as those of now() do.
  const second = await runOnce(connection, read, snapshot);
  if ('kind' in second) return second;
  const compared = compare(second);
  return compared.kind === 'differs' ? { ...compared, ...evidence } : compared;
}

function readEdges({ edges }: Snapshot): ReplayPoint {
  const [, next, ...open] = edges.match(/\d+/g)!.map(Number);
  return { next: next!, open };
}

/** Each run begins a new transaction on the same snapshot. So `now()` varies between runs, and stored values do not. */
async function runOnce(
  connection: PgConnection,
  { settings, request, errorCode }: PgSuspectRead,
  snapshot: Snapshot,
): Promise<(PgRawAnswer & { readonly tables: readonly string[] | null }) | Repeated> {
  const copies = settings
    .filter(([name]) => name.includes('.') || !settingsNotCopied.test(name))
    .map(
      ([name, value]) => `pg_catalog.set_config(${quotePgText(name)}, ${quotePgText(value)}, true) is null`,
    );
  const begun = await connection.send(
    `rollback; ${begin}; set transaction snapshot ${quotePgText(snapshot.id)}; select ${copies.join(', ')}`,
  );
  if (begun.error !== null) return explainError(begun.error);

  const { answer, error } = await connection.sendMessages(request, maxAnswerBytes);
  if (error !== null) return error.code === errorCode ? { kind: 'same' } : explainError(error);
  if (answer === null) return { kind: 'unknown', reason: answerTooLong };

  // The locks that the transaction holds tell which tables the read has used.
  const locks = await connection.send(
    `reset session authorization; reset client_encoding; set local search_path = pg_catalog; ${findRewritten}; ${pgReadTablesQuestion}`,
  );
  if (locks.error !== null) return explainError(locks.error);
  if (locks.results.at(-2)!.rows.length > 0)
    return { kind: 'unknown', reason: 'one of its tables was truncated or rewritten meanwhile' };
  return { ...readPgAnswer(answer), tables: namePgReadTables(locks.results.at(-1)!.rows) };
}

function explainError({ routine, message }: pg.DatabaseError): Repeated {
  const reason =
    routine === 'check_enable_rls'
      ? 'row-level security filters its rows'
      : `the leader could not repeat it: ${message}`;
  return { kind: 'unknown', reason };
}

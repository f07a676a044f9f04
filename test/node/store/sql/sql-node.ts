import { onTestFinished } from 'vitest';
import type { SqliteStore } from '../../../../src/node/store/shard-store.ts';
import type { ColumnValue, Entry } from '../../../../src/replication/log/entry.ts';
import { readLogFormat } from '../../../../src/replication/log/log-kinds.ts';
import { diskOf } from '../../../../src/replication/node-id.ts';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';
import type { WriteOp } from '../../../../src/replication/requests/request.ts';
import type { SqlResult } from '../../../../src/replication/sql/tables.ts';
import type { Executed } from '../../../../src/replication/store/store.ts';
import { fastDir } from '../sqlite-subject.ts';
import { append, epoch1, turn } from '../kit.ts';
import { openStore } from '../open-store.ts';

/** A real store with SQL, and the steps that a replica takes on it. */
export class SqlNode {
  store: SqliteStore;
  wall = Date.UTC(2030, 0, 1);
  readonly dir = fastDir();
  readonly #open: () => SqliteStore;

  constructor(node: string, options: ModeOptions, timeLimitMs?: number) {
    let requests = 0;
    const drawSeed = (): string => `${node}/${(requests += 1)}`;
    const setting = {
      timeLimitMs,
      drawSeed,
      format: readLogFormat(options, node),
      node,
      wall: () => this.wall,
    };
    this.#open = () =>
      openStore({ dir: this.dir, cluster: 'c1', disk: diskOf(node), durability: 'normal', setting });
    this.store = this.#open();
    onTestFinished(() => this.store.close());
  }

  /** Executes and logs a write in the turn that is open. */
  execute(op: WriteOp | string): Executed {
    const executed = this.store.state.execute(typeof op === 'string' ? { kind: 'sql', sql: op } : op);
    if (executed.ok && executed.body !== null) append(this.store, epoch1, executed.body);
    return executed;
  }

  /** One turn for one write. */
  try(op: WriteOp | string): Executed {
    this.store.begin();
    const executed = this.execute(op);
    this.store.commit();
    return executed;
  }

  run(op: WriteOp | string): SqlResult {
    const executed = this.try(op);
    if (!executed.ok) throw new Error(`${executed.code}: ${executed.detail}`);
    return executed.result as SqlResult;
  }

  select(sql: string): readonly (readonly ColumnValue[])[] {
    const answer = this.store.state.query({ kind: 'query', sql });
    if (!answer.ok) throw new Error(`${answer.code}: ${answer.detail}`);
    return (answer.result as SqlResult).statements[0]!.rows;
  }

  /** The rows of all replicated tables, read with SQL and not taken from any digest. */
  dump(): Readonly<Record<string, readonly string[]>> {
    const answer = this.store.state.query({ kind: 'tables' });
    if (!answer.ok || answer.result.kind !== 'tables') throw new Error('no tables');
    const tables = [...answer.result.tables, { name: 'kv', columns: ['key', 'value'] }];
    const rowsOf = ({ name, columns }: (typeof tables)[number]): readonly string[] =>
      this.select(`select ${columns.map((column) => `quote("${column}")`).join()} from "${name}"`).map(
        String,
      );
    return {
      ...Object.fromEntries(
        tables.map((table) => [`${table.name}(${table.columns.join()})`, rowsOf(table).toSorted()]),
      ),
      objects: answer.result.objects.toSorted(),
    };
  }

  /** The rowids of each table that has them, with the first column of their rows. */
  dumpRowids(): readonly unknown[] {
    const tables = this.select(
      `select name from sqlite_schema where name glob 't?' and sql not like '%without rowid' order by name`,
    );
    return tables.map(([name]) => this.select(`select oid, a from ${name as string} order by oid`));
  }

  get entries(): readonly Entry[] {
    return this.store.log.read(this.store.log.base(), Number.MAX_SAFE_INTEGER);
  }

  /** Receives and applies the rest of another log, through JSON as on a link. Returns why it halts, or null. */
  follow({ store: { log: source } }: SqlNode): string | null {
    const { log, state } = this.store;
    const last = log.last();
    const entries = JSON.parse(JSON.stringify(source.read(last, Number.MAX_SAFE_INTEGER))) as Entry[];
    turn(this.store, () => log.receive(last, log.chainAt(last)!, entries));
    let halted: string | null = null;
    turn(this.store, () => {
      for (const entry of log.read(state.applied(), Number.MAX_SAFE_INTEGER)) {
        const applied = halted === null ? state.apply(entry) : null;
        if (applied?.ok === false) halted = applied.stopped;
      }
    });
    return halted;
  }

  /** Installs a snapshot of `source`, which runs `meanwhile` after each chunk. */
  copy(source: SqlNode, meanwhile: () => void = () => undefined): void {
    const reader = source.store.snapshots.take(source.store.log.last())!;
    this.store.begin();
    const writer = this.store.snapshots.receive(reader.header);
    for (let added = 'more'; added !== 'complete'; meanwhile()) {
      added = writer.add(structuredClone(reader.next(2000)));
      if (added === 'damaged') throw new Error('the snapshot is damaged');
    }
    writer.install();
    this.store.commit();
    reader.release();
  }

  /** The first difference between the file and the digest, or null. */
  audit(): string | null {
    const audit = this.store.audit();
    for (let step = audit.next(); ; step = audit.next()) if (step.done === true) return step.value;
  }

  restart(): void {
    this.store.close();
    this.store = this.#open();
  }
}

export function createPair(options: ModeOptions): readonly [first: SqlNode, second: SqlNode] {
  return [new SqlNode('n1', options), new SqlNode('n2', options)];
}

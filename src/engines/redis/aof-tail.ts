/**
 * Lists the writes that a failover has dropped, from the append-only file (AOF) of the old Redis master. The *fork* is the
 * replication offset at which the new master took over. But the file has no offsets. So each status probe records a *mark*,
 * the offset together with the file's size:
 *
 *     mark: offset 900 is at byte 5000      fork: offset 1000
 *
 * The reader starts at byte 5000, and skips the writes that the new master's backlog has from 900 to 1000. The rest is dropped.
 */
import { once } from 'node:events';
import { createReadStream, linkSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { within } from '../../cluster/os/poll.ts';
import type { TailReader } from '../../cluster/servers/leader-control.ts';
import { tryOr } from '../../lib/try-or.ts';
import { createUnknownTail, TailBuilder, type DroppedTail } from '../../model/dropped-rows.ts';
import { encodeCommand } from '../../node/process/resp-writer.ts';
import { decodeCommands, describeWrite } from './aof-commands.ts';
import { listItems, readScalar, type RedisCommand, type RedisLine } from './connection.ts';
import { parseRedisInfo, type RedisInfo } from './info.ts';
import { isRedisMaster } from './log-point.ts';

/** The same moment in a master's stream and in its append-only files, which have no offsets. */
interface Mark {
  readonly offset: number;
  readonly bytes: number;
  /** Whether `bytes` includes the base file of the AOF. It does not if the server has begun with an empty disk. */
  readonly countsBase: boolean;
}

interface Server {
  readonly endpoint: Endpoint;
  readonly line: RedisLine;
}

/** These change no key, and the stream and the file differ in them. */
const notWrites = /^(?:select|multi|exec|ping|replconf|s?publish)$/i;
const maxMarks = 100_000;
/**
 * The marks rely on the meaning of fields of INFO. Before you add a version, compare the dropped commands with real writes,
 * also after a rewrite, a restart and a full copy. Valkey also claims a version of Redis.
 */
const knownVersions = /^(?:Redis (?:7\.\d+|8\.[0-8])|Valkey (?:[78]\.\d+|9\.[01]))\./;

/** Keeps the marks of one server while it is a master, and reads its dropped writes after a failover. */
export class AofOffsets {
  readonly #node: { readonly id: string; readonly dir: string };
  readonly #line: RedisLine;
  #marks: Mark[] = [];
  /** The marks hold for one replication id (`branch`), and until a rewrite of the file. */
  #branch = '';
  #files: readonly string[] = [];
  /** With `appendfsync everysec`, Redis keeps acknowledged writes in memory while an fsync runs. */
  #delaysWrites = false;
  #info: RedisInfo | null = null;

  constructor(node: { readonly id: string; readonly dir: string }, line: RedisLine) {
    this.#node = node;
    this.#line = line;
  }

  /** Takes the INFO of a probe, and records a mark if the offset has moved. */
  note(info: RedisInfo): void {
    const areMarksOutdated = ['master_replid', 'aof_enabled', 'aof_rewrites', 'aof_rewrite_in_progress'].some(
      (name) => info.get(name) !== this.#info?.get(name),
    );
    this.#info = info;
    if (!isRedisMaster(info)) return;
    if (areMarksOutdated) {
      this.#marks = [];
      this.#branch = info.get('master_replid')!;
      this.#files = this.#listFiles();
    }

    if (info.get('aof_enabled') !== '1') return;
    const offset = Number(info.get('master_repl_offset'));
    if (this.#marks.at(-1)?.offset === offset || info.get('aof_rewrite_in_progress') === '1') return;
    this.#line.call(['CONFIG', 'GET', 'appendfsync']).then(
      (reply) => (this.#delaysWrites = listItems(reply).map(readScalar).includes('everysec')),
      () => {},
    );
    if (this.#marks.length === maxMarks) this.#marks.splice(0, maxMarks / 2);
    this.#marks.push({
      offset,
      countsBase: info.get('aof_base_size') !== '0',
      bytes: Number(info.get('aof_current_size')) + Number(info.get('aof_buffer_length')),
    });
  }

  /**
   * Returns a reader of the writes after the offset `fork`. `next` is the new master. `filter` describes a setting by
   * which it may also lack writes from before the fork. A result with `unknown` says why its list may be incomplete.
   */
  openTail(fork: number, next: Server, filter: string | null): TailReader {
    const { id } = this.#node;
    const marks = this.#marks;
    const branch = this.#branch;
    const files = this.#files;
    const mark = marks.findLast(({ offset }) => offset <= fork);
    const file = mark === undefined ? null : tryOr(() => this.#linkFile(mark), null);
    let shared: readonly RedisCommand[] | undefined;

    const read = async (): Promise<DroppedTail> => {
      const valkey = this.#info!.get('valkey_version');
      const version = valkey === undefined ? `Redis ${this.#info!.get('redis_version')}` : `Valkey ${valkey}`;
      if (!knownVersions.test(version))
        return createUnknownTail(`replab does not know the append-only file of ${version}`);
      if (this.#info!.get('aof_enabled') !== '1' && file === null)
        return createUnknownTail('Redis keeps a log of its writes only with --persistence aof');
      if (file === null) return createUnknownTail(`the append-only file of ${id} does not show the fork`);

      const before = await this.#askInfo();
      const tail = await readWrites(
        file,
        next.endpoint.database ?? '0',
        async () => (shared ??= await readStream(next, branch, mark!.offset, fork)),
      );
      const now = tail.count > 0 ? await this.#askInfo() : before;

      // The server may have changed its files meanwhile, so check whether the result holds.
      // If it follows now and needed no full copy, it had nothing after the fork: `tail` has the new master's writes.
      if (tail.count > 0 && (now ?? this.#info!).get('master_replid2') === branch)
        return new TailBuilder().finish(filter);
      // New files are harmless at a replica, whose full copy made them. At a master they show a rewrite, which no probe
      // may have seen before the master died.
      const hasNewFile = isRedisMaster(now ?? this.#info!) && this.#listFiles().at(-1) !== files.at(-1);
      if (this.#marks !== marks || hasNewFile)
        return { ...tail, unknown: `${id} has rewritten its append-only file, or turned it off` };
      const isFlushed =
        before?.get('run_id') === this.#info!.get('run_id') && before?.get('aof_buffer_length') === '0';
      return this.#delaysWrites && !isFlushed
        ? { ...tail, unknown: `with appendfsync everysec, the file of ${id} may lack its last writes` }
        : { ...tail, unknown: filter };
    };
    return { read, waitsForFollowers: false };
  }

  /** A dead or paused server does not answer. */
  async #askInfo(): Promise<RedisInfo | null> {
    return (
      (await within(
        this.#line.call(['INFO']).then(parseRedisInfo, () => null),
        300,
      )) ?? null
    );
  }

  /**
   * The files of the AOF, from its manifest: the base file, and then the incremental ones in their order. A line may
   * have further fields, such as the offsets that Redis 8 adds when it stops.
   */
  #listFiles(): readonly string[] {
    const dir = join(this.#node.dir, 'appendonlydir');
    const manifest = tryOr(() => readFileSync(join(dir, 'appendonly.aof.manifest'), 'utf8'), '');
    return [...manifest.matchAll(/^file (\S+) .*type [bi]/gm)].map(([, name]) => join(dir, name!));
  }

  /** Makes a hard link to the newest file, which outlasts a full copy. `start` is the place of the mark in that file. */
  #linkFile({ bytes, countsBase }: Mark): { readonly path: string; readonly start: number } | null {
    const files = [...this.#listFiles()];
    if (files.join() !== this.#files.join()) return null;
    const path = join(this.#node.dir, 'forked.aof');
    rmSync(path, { force: true });
    linkSync(files.pop()!, path);
    let start = bytes;
    for (const earlier of files.slice(countsBase ? 0 : 1)) start -= statSync(earlier).size;
    return start >= 0 && start <= statSync(path).size ? { path, start } : null;
  }
}

/**
 * Lists the writes in the file from the byte `start` on, apart from the first ones, which `readShared` gives: those
 * between the mark and the fork, which both servers have. `main` is the cluster's default database.
 */
async function readWrites(
  { path, start }: { readonly path: string; readonly start: number },
  main: string,
  readShared: () => Promise<readonly RedisCommand[]>,
): Promise<DroppedTail> {
  const tail = new TailBuilder();
  let writeCount = 0;
  let database: string | undefined;
  for await (const command of decodeCommands(createReadStream(path, { start }))) {
    if (/^select$/i.test(command[0]!)) database = command[1];
    if (notWrites.test(command[0]!)) continue;
    const shared = (await readShared())[writeCount];
    writeCount += 1;
    if (shared === undefined) {
      database ??= await findSelected(path, start);
      const otherDatabase = database === main ? null : database;
      tail.add(() => describeWrite(command, otherDatabase));
    } else if (shared.join() !== command.join())
      throw new Error('it differs from the stream of the new master');
  }
  return tail.finish();
}

/** The database that is selected at the byte `end`. The file has a SELECT only where the database changes. */
async function findSelected(path: string, end: number): Promise<string> {
  let database = '0';
  let text = '';
  for await (const chunk of createReadStream(path, { end, encoding: 'latin1' })) {
    text = text.slice(-40) + String(chunk);
    for (const [, number] of text.matchAll(/\*2\r\n\$6\r\nSELECT\r\n\$\d+\r\n(\d+)\r\n/g)) database = number!;
  }
  return database;
}

/** Reads a part of the new master's backlog, as a replica would. */
async function readStream(
  { endpoint, line }: Server,
  branch: string,
  from: number,
  to: number,
): Promise<readonly RedisCommand[]> {
  if (from === to) return [];
  const info = parseRedisInfo(await line.call(['INFO', 'replication']));
  // A PSYNC for an offset that the backlog lacks would make the server begin a full copy.
  if (info.get('master_replid2') !== branch || Number(info.get('repl_backlog_first_byte_offset')) > from + 1)
    throw new Error('the backlog of the new master lacks the fork (see --log-keep)');
  const socket = createConnection({
    host: endpoint.host,
    port: endpoint.port,
    signal: AbortSignal.timeout(5000),
  });
  socket.write(encodeCommand(['AUTH', endpoint.password!]));
  // Redis refuses PSYNC while it owes the client an answer.
  await once(socket, 'readable');
  socket.write(encodeCommand(['PSYNC', branch, String(from + 1)]));

  const writes: RedisCommand[] = [];
  let offset = from;
  for await (const command of decodeCommands(socket)) {
    if (!notWrites.test(command[0]!)) writes.push(command);
    // The offset counts the bytes of each command in RESP.
    offset += `*${command.length}\r\n`.length;
    for (const { length } of command) offset += `$${length}\r\n\r\n`.length + length;
    if (offset >= to) return writes;
  }
  throw new Error('the new master has closed its stream');
}

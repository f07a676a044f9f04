import { isUtf8 } from 'node:buffer';
import { once } from 'node:events';
import { createReadStream, linkSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import type { Endpoint } from '../../cluster/control/attachment.ts';
import { within } from '../../cluster/control/poll.ts';
import type { TailReader } from '../../cluster/servers/leader-control.ts';
import { tryOr } from '../../lib/try-or.ts';
import {
  createUnknownTail,
  TailBuilder,
  type DroppedRow,
  type DroppedTail,
} from '../../model/dropped-rows.ts';
import { RespReplyDecoder } from '../../node/process/resp-reply.ts';
import { encodeCommand } from '../../node/process/resp-writer.ts';
import { listItems, readScalar, requireReply, type RedisCommand, type RedisLine } from './connection.ts';
import { parseRedisInfo, type RedisInfo } from './info.ts';
import { isRedisMaster } from './log-point.ts';

/** The same moment in a master's stream and in its append-only files, which have no offsets. */
interface Mark {
  readonly offset: number;
  readonly bytes: number;
  /** A server that has begun with an empty disk does not count its base file. */
  readonly countsBase: boolean;
}

interface Server {
  readonly endpoint: Endpoint;
  readonly line: RedisLine;
}

/** These change no key, and the stream and the file differ in them. */
const notWrites = /^(?:select|multi|exec|ping|replconf|s?publish)$/i;
const mostMarks = 100_000;

/** Remembers where the offsets of a master are in its append-only file, to find the writes after a fork there. */
export class AofMarks {
  readonly #node: { readonly id: string; readonly dir: string };
  readonly #line: RedisLine;
  #marks: Mark[] = [];
  /** The marks hold for one branch, and until a rewrite. */
  #branch = '';
  #manifest = '';
  #info: RedisInfo | null = null;

  constructor(node: { readonly id: string; readonly dir: string }, line: RedisLine) {
    [this.#node, this.#line] = [node, line];
  }

  note(info: RedisInfo): void {
    const isNew = ['master_replid', 'aof_rewrites', 'aof_rewrite_in_progress'].some(
      (name) => info.get(name) !== this.#info?.get(name),
    );
    this.#info = info;
    if (!isRedisMaster(info) || info.get('aof_enabled') !== '1') return;
    if (isNew)
      [this.#marks, this.#branch, this.#manifest] = [[], info.get('master_replid')!, this.#readManifest()];
    const offset = Number(info.get('master_repl_offset'));
    if (this.#marks.at(-1)?.offset === offset || info.get('aof_rewrite_in_progress') === '1') return;
    if (this.#marks.length === mostMarks) this.#marks.splice(0, mostMarks / 2);
    this.#marks.push({
      offset,
      countsBase: info.get('aof_base_size') !== '0',
      bytes: Number(info.get('aof_current_size')) + Number(info.get('aof_buffer_length')),
    });
  }

  openTail(fork: number, next: Server): TailReader {
    const { id } = this.#node;
    const [marks, branch] = [this.#marks, this.#branch];
    const mark = marks.findLast(({ offset }) => offset <= fork);
    const file = mark === undefined ? null : tryOr(() => this.#keepFile(mark), null);
    let shared: readonly RedisCommand[] | undefined;
    const read = async (): Promise<DroppedTail> => {
      if (this.#info?.get('aof_enabled') !== '1' && file === null)
        return createUnknownTail('Redis keeps a log of its writes only with --persistence aof');
      if (file === null) return createUnknownTail(`the append-only file of ${id} does not show the fork`);
      const tail = await readWrites(
        file,
        next.endpoint.database ?? '0',
        async () => (shared ??= await readStream(next, branch, mark!.offset, fork)),
      );
      // A replica that needed no full copy had nothing after the fork, and its file goes on with the new master's writes.
      if (tail.count > 0 && (await this.#readLastInfo()).get('master_replid2') === branch)
        return new TailBuilder().finish();
      return this.#marks === marks ? tail : { ...tail, unknown: `${id} has rewritten its append-only file` };
    };
    return { read, waitsForFollowers: false };
  }

  /** A paused server does not answer. */
  async #readLastInfo(): Promise<RedisInfo> {
    const asked = this.#line.call(['INFO', 'replication']).then(parseRedisInfo, () => null);
    return (await within(asked, 300)) ?? this.#info!;
  }

  #readManifest(): string {
    return tryOr(
      () => readFileSync(join(this.#node.dir, 'appendonlydir', 'appendonly.aof.manifest'), 'utf8'),
      '',
    );
  }

  /** A second name keeps the file when a full copy replaces it. */
  #keepFile({ bytes, countsBase }: Mark): { readonly path: string; readonly start: number } | null {
    if (this.#readManifest() !== this.#manifest) return null;
    const { dir } = this.#node;
    const files = [...this.#manifest.matchAll(/^file (\S+) .*type [bi]/gm)].map(([, name]) =>
      join(dir, 'appendonlydir', name!),
    );
    const path = join(dir, 'forked.aof');
    rmSync(path, { force: true });
    linkSync(files.pop()!, path);
    return {
      path,
      start: files.slice(countsBase ? 0 : 1).reduce((rest, file) => rest - statSync(file).size, bytes),
    };
  }
}

/** `readShared` gives the writes between the mark and the fork, which both servers have. `main` is the database of the URLs. */
async function readWrites(
  { path, start }: { readonly path: string; readonly start: number },
  main: string,
  readShared: () => Promise<readonly RedisCommand[]>,
): Promise<DroppedTail> {
  const tail = new TailBuilder();
  let seen = 0;
  let database: string | undefined;
  for await (const command of decodeCommands(createReadStream(path, { start }))) {
    if (/^select$/i.test(command[0]!)) database = command[1];
    if (notWrites.test(command[0]!)) continue;
    const shared = (await readShared())[seen];
    seen += 1;
    if (shared === undefined) {
      const own = (database ??= await findSelected(path, start));
      tail.add(() => describeWrite(command, own === main ? null : own));
    } else if (shared.join() !== command.join())
      throw new Error('it differs from the stream of the new master');
  }
  return tail.finish();
}

/** The database at a place in the file, which has a SELECT only where that changes. */
async function findSelected(path: string, end: number): Promise<string> {
  let [database, text] = ['0', ''];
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
  // Otherwise the server would begin a full copy.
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
    offset += command.reduce(
      (sum, { length }) => sum + `$${length}\r\n\r\n`.length + length,
      `*${command.length}\r\n`.length,
    );
    if (offset >= to) return writes;
  }
  throw new Error('the new master has closed its stream');
}

async function* decodeCommands(source: AsyncIterable<Buffer>): AsyncGenerator<RedisCommand> {
  const decoder = new RespReplyDecoder('latin1');
  for await (const chunk of source) {
    decoder.push(chunk);
    for (let next = decoder.next(); next !== null; next = decoder.next()) {
      if (next.type === 'fault') throw new Error(next.detail);
      const items = listItems(requireReply(next.value));
      if (items.length > 0) yield items.map((item) => readScalar(item) ?? '');
    }
  }
}

function describeWrite(command: RedisCommand, database: string | null): DroppedRow {
  const [name, key, ...rest] = command.map((bytes) => printBytes(bytes));
  const words = rest.map((word) =>
    rest.length > 1 && /^$|[\s']/.test(word) ? `'${word.replaceAll("'", "\\'")}'` : word,
  );
  const values = {
    ...(key !== undefined && { key }),
    ...(rest.length > 0 && { value: words.join(' ') }),
    ...(database !== null && { database }),
  };
  return { action: name!.toLowerCase(), table: null, values };
}

/** Bytes that are no text get the escapes of redis-cli. */
function printBytes(latin1: string): string {
  const bytes = Buffer.from(latin1, 'latin1');
  if (isUtf8(bytes)) return bytes.toString();
  return latin1.replaceAll(/[^ -~]|\\/g, (one) => `\\x${one.codePointAt(0)!.toString(16).padStart(2, '0')}`);
}

/**
 * Runs replab's operations on one Redis connection. replab's keys are plain keys of Redis.
 * Besides its result, an operation reports a *point* (the replication id and offset that cover it) and `copies` (how many
 * servers are known to have the write). So with `--sync 1`, `put x 1` is `SET x 1`, `INFO replication`, and
 * `WAIT 1 TIMEOUT`, in one pipeline. If WAIT counts too few replicas, the outcome is `unknown`, because the master has the write.
 */
import type { RespValue } from '../../node/process/resp-value.ts';
import { pageOf } from '../../replication/store/read-answer.ts';
import type { KeyWriteOp, Op, RefusedCode, Result } from '../../replication/requests/request.ts';
import { countSyncFollowers } from '../../replication/single-leader/servers/options.ts';
import { planWrite } from '../../replication/store/write-plan.ts';
import type {
  Driver,
  DriverContext,
  DriverOutcome,
  EngineContents,
  OpenDriver,
} from '../../cluster/servers/driver.ts';
import {
  listItems,
  readScalar,
  RedisConnection,
  RedisError,
  requireReply,
  toRedisBytes,
  type RedisCommand,
} from './connection.ts';
import { readRedisContents } from './contents.ts';
import { parseRedisInfo, type RedisInfo } from './info.ts';
import { listRedisKeys, readRedisPairs, showRedisBytes } from './values.ts';
import { readRedisMs } from './mode.ts';
import { isRedisMaster, readRedisPoint } from './log-point.ts';
import { readRedisData } from './stored-data.ts';

const askPoint = ['INFO', 'replication'];

/**
 * The arguments are the expected and the new value: `=a` for the value a, or empty for an absent key. Returns {1} after a
 * swap, and otherwise {0, the current value}.
 */
const compareAndSet = `local found = redis.call('GET', KEYS[1])
if (found and '=' .. found or '') ~= ARGV[1] then return {0, found} end
if ARGV[2] == '' then redis.call('DEL', KEYS[1]) else redis.call('SET', KEYS[1], ARGV[2]:sub(2)) end
return {1}`;

const refusals: readonly (readonly [RegExp, RefusedCode])[] = [
  [/\bREADONLY\b/, 'not-leader'],
  [/\bNOREPLICAS\b/, 'no-quorum'],
  [/^(?:LOADING|MASTERDOWN)\b/, 'copying'],
  [/not an integer/, 'not-an-integer'],
  [/would overflow/, 'overflow'],
  [/\bWRONGTYPE\b/, 'wrong-type'],
  [/\b(?:NOPERM|MOVED|CROSSSLOT)\b|unknown command/, 'unsupported'],
  [/^(?:OOM|BUSY)\b/, 'overloaded'],
];

/** After these errors, Redis rejects each further write until an operator acts. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /^OOM\b/,
    'Delete keys. Or use `CONFIG SET` in a Redis client to raise `maxmemory`, or to choose a `maxmemory-policy` that evicts.',
  ],
  [/^MISCONF\b/, 'Let Redis save its data again: free its disk, or remove the cause that its log names.'],
];

export const openRedisDriver: OpenDriver = async (endpoint, signal) => {
  const connection = await RedisConnection.open(endpoint, signal);
  return {
    run: (op, context) => run(connection, op, context).catch(refuse),
    async locate() {
      const info = parseRedisInfo(await connection.call(askPoint));
      return { leads: isRedisMaster(info), point: readRedisPoint(info) };
    },
    readContents: () => readContents(connection, endpoint.database ?? '0'),
    readStoredData: (only) => readRedisData(connection, endpoint.database ?? '0', only),
    readLog: () =>
      Promise.resolve(
        'Redis keeps only a backlog in memory for its replicas, and has no command that shows it.',
      ),
    isOpen: () => connection.isOpen(),
    close: () => connection.close(),
  } satisfies Driver;
};

function refuse(error: unknown): DriverOutcome {
  if (!(error instanceof RedisError)) throw error;
  const code = refusals.find(([pattern]) => pattern.test(error.message))?.[1] ?? 'turn-failed';
  const advice = remedies.find(([pattern]) => pattern.test(error.message))?.[1];
  const detail = `Redis answers: ${error.message.replace(/\.$/, '')}`;
  return { type: 'refused', code, detail, ...(advice !== undefined && { advice }) };
}

async function run(connection: RedisConnection, op: Op, context: DriverContext): Promise<DriverOutcome> {
  switch (op.kind) {
    case 'get':
      return await read(connection, ['GET', op.key], (reply) => ({ kind: 'value', value: readText(reply) }));
    case 'mget':
      return await read(connection, ['MGET', ...op.keys], (reply) => ({
        kind: 'values',
        values: listItems(reply).map(readText),
      }));
    case 'exists':
      return await read(connection, ['EXISTS', ...op.keys], readCount);
    case 'size':
      return await read(connection, ['DBSIZE'], readCount);
    case 'scan':
      return await scan(connection, op);
    case 'put':
    case 'del':
    case 'incr':
    case 'cas':
      return await write(connection, op, context);
    default:
      return { type: 'refused', code: 'unsupported', detail: `Redis has no operation ${op.kind}` };
  }
}

async function read(
  connection: RedisConnection,
  command: RedisCommand,
  readResult: (reply: RespValue) => Result,
): Promise<DriverOutcome> {
  const [reply, info] = await connection.transact([command.map(toRedisBytes), askPoint]);
  return succeedAt(parseRedisInfo(info!), readResult(requireReply(reply!)));
}

/** Redis has no order of keys, so each page looks at all of them. */
async function scan(
  connection: RedisConnection,
  { after, limit }: Extract<Op, { kind: 'scan' }>,
): Promise<DriverOutcome> {
  // Keys are ordered by the form in which they are shown, because `after` has that form, also for a binary key.
  const shown = (await listRedisKeys(connection)).map((key) => ({
    key,
    as: toRedisBytes(showRedisBytes(key)),
  }));
  const last = after === null ? null : toRedisBytes(after);
  const keys = shown
    .filter(({ as }) => last === null || as > last)
    .toSorted((a, b) => (a.as < b.as ? -1 : 1))
    .map(({ key }) => key);
  for (let from = 0; ; from += limit) {
    const { pairs, info } = await readRedisPairs(connection, keys.slice(from, from + limit));
    const page = pageOf(pairs, limit);
    const more = page.more || keys.length > from + limit;
    // Other clients may have deleted all keys of the page.
    if (pairs.length > 0 || !more) return succeedAt(info, { ...page, more });
  }
}

function succeedAt(info: RedisInfo, result: Result): DriverOutcome {
  const point = readRedisPoint(info);
  return point === null ? { type: 'refused', code: 'copying' } : { type: 'ok', result, point, copies: 1 };
}

type RedisWrite = Exclude<KeyWriteOp, { kind: 'edit' }>;

async function write(
  connection: RedisConnection,
  op: RedisWrite,
  context: DriverContext,
): Promise<DriverOutcome> {
  // A dry run on an empty store finds the writes that all engines refuse, such as a value that is too large.
  const plan = planWrite(op, () => null);
  if (!plan.ok) return { type: 'refused', code: plan.code };

  // Inside a transaction, INFO would show the offset before the write.
  const writing = connection.send(askPoint, buildWrite(op).map(toRedisBytes), askPoint);
  const needed = countSyncFollowers(context.options, context.members);
  if (needed === 0) return judgeWrite(op, await writing);

  const timeoutMs = Math.ceil(readRedisMs(context.options, 'write-timeout'));
  const waiting = connection.send(['WAIT', String(needed), String(timeoutMs)]);
  // After a failed write, nobody awaits this reply.
  waiting.catch(() => {});
  const replies = await writing;
  const [, , infoAfter] = replies;
  // A master runs WAIT even after an error. That must delay neither the refusal nor the next operation, so that one
  // pays for a new connection.
  const isReplica = infoAfter!.kind !== 'error' && !isRedisMaster(parseRedisInfo(infoAfter!));
  if (!isReplica && replies.slice(1).some(({ kind }) => kind === 'error')) connection.close();
  const written = judgeWrite(op, replies);
  if (written.type !== 'ok') return written;

  const [waited] = await waiting;
  const point = written.point!;
  if (waited!.kind !== 'integer') return { type: 'unknown', code: 'stepped-down', point };
  const copies = Number(waited!.value) + 1;
  return copies > needed
    ? { ...written, copies }
    : { type: 'unknown', code: 'not-replicated', point, copies };
}

/** The outcome on the server itself. Throws a `RedisError` if it has refused the write. */
function judgeWrite(op: RedisWrite, [infoBefore, reply, infoReply]: readonly RespValue[]): DriverOutcome {
  const result = readWritten(op, requireReply(reply!));
  if (infoReply!.kind === 'error')
    return { type: 'unknown', code: 'turn-failed', detail: `Redis answers: ${infoReply!.text}` };
  const info = parseRedisInfo(infoReply!);
  // The server is a replica by now. Only a `cas` that has not swapped has certainly written nothing.
  if (!isRedisMaster(info))
    return result.kind === 'cas' && !result.swapped
      ? { type: 'refused', code: 'not-leader' }
      : { type: 'unknown', code: 'stepped-down' };

  const point = readRedisPoint(info)!;
  const floor =
    infoBefore!.kind === 'error' ? undefined : readRedisPoint(parseRedisInfo(infoBefore!))?.offset;
  return { type: 'ok', result, point, floor, copies: 1 };
}

function buildWrite(op: RedisWrite): RedisCommand {
  if (op.kind === 'put') return ['SET', op.key, op.value];
  if (op.kind === 'del') return ['DEL', ...op.keys];
  if (op.kind === 'incr') return ['INCRBY', op.key, op.by];
  const values = [op.expected, op.value].map((value) => (value === null ? '' : `=${value}`));
  return ['EVAL', compareAndSet, '1', op.key, ...values];
}

function readWritten(op: RedisWrite, reply: RespValue): Result {
  if (op.kind === 'put') return { kind: 'written' };
  if (op.kind === 'del') return readCount(reply);
  if (op.kind === 'incr') return { kind: 'integer', value: readScalar(reply)! };
  const [swapped, found] = listItems(reply);
  return readScalar(swapped) === '1'
    ? { kind: 'cas', swapped: true, value: op.value }
    : { kind: 'cas', swapped: false, value: readText(found) };
}

function readText(reply: RespValue | undefined): string | null {
  const bytes = readScalar(reply);
  return bytes === null ? null : showRedisBytes(bytes);
}

function readCount(reply: RespValue): Result {
  return { kind: 'count', count: Number(readScalar(reply)) };
}

/** Redis has no snapshots for readers. So the point is from the end, and earlier keys may be older than it. */
async function readContents(connection: RedisConnection, defaultDatabase: string): Promise<EngineContents> {
  const contents = await readRedisContents(connection, defaultDatabase);
  return { point: readRedisPoint(parseRedisInfo(await connection.call(askPoint))), ...contents, tables: [] };
}

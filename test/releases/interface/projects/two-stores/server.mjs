// Writes to both stores for each request. It crashes as soon as either store has a new leader.
import { execFile } from 'node:child_process';
import { createServer } from 'node:http';
import { promisify } from 'node:util';

const { DATABASE_URL, REDIS_URL, PORT } = process.env;
if (!DATABASE_URL || !REDIS_URL || !PORT) throw new Error('DATABASE_URL, REDIS_URL or PORT is empty');
const run = async (program, ...args) => (await promisify(execFile)(program, args)).stdout;
const redis = (...command) => run('redis-cli', '-e', '--no-auth-warning', '-u', REDIS_URL, ...command);

/** Returns a text that identifies the two server processes. */
async function write() {
  const insert = "insert into orders values ('book') returning pg_postmaster_start_time()";
  const startTime = await run('psql', '-XAtq', DATABASE_URL, '-c', insert);
  await redis('incr', 'quota');
  const [runId] = /run_id:\w+/.exec(await redis('info', 'server'));
  return `${startTime} ${runId}`;
}

let firstLeaders;
createServer(async (_request, response) => {
  const leaders = await write().catch(() => null);
  if (leaders === null) return response.writeHead(503).end();
  firstLeaders ??= leaders;
  if (leaders !== firstLeaders) throw new Error('a store has a new leader');
  response.end();
}).listen(Number(PORT), '127.0.0.1');

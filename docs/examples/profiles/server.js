// An HTTP server that signs up users and shows their profiles. It has two bugs, which fix.patch fixes.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { Redis } from 'ioredis';
import pg from 'pg';

const { PORT, DATABASE_URL, REDIS_URL } = process.env;
if (!PORT || !DATABASE_URL || !REDIS_URL) throw new Error('Start this server with `replab sweep`.');

const maxSeats = 100_000;
const log = (error) => console.error(String(error));

const pool = new pg.Pool({
  connectionString: DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 2000,
});
const redis = new Redis(REDIS_URL, {
  maxRetriesPerRequest: 0,
  socketTimeout: 2000,
  retryStrategy: () => 100,
  reconnectOnError: (error) => error.message.startsWith('READONLY'),
});
pool.on('error', log);
redis.on('error', log);

async function retryOnce(action) {
  try {
    return await action();
  } catch (error) {
    log(error);
    return action();
  }
}

async function signUp(email) {
  const seats = await redis.incr('seats');
  if (seats > maxSeats) throw new Error('No seat is left.');
  // A retry gets the row of the first attempt.
  const { rows } = await pool.query(
    'INSERT INTO users (email) VALUES ($1) ON CONFLICT (email) DO UPDATE SET email = $1 RETURNING id',
    [email],
  );
  return rows[0].id;
}

async function getProfile(id) {
  const cached = await redis.get(`profile:${id}`).catch(log);
  if (cached) return cached;
  const { rows } = await pool.query('SELECT id, email FROM users WHERE id = $1', [id]);
  if (rows.length === 0) return undefined;
  const profile = JSON.stringify(rows[0]);
  await redis.set(`profile:${id}`, profile, 'EX', 3600).catch(log);
  return profile;
}

// POST /users and GET /users/ID both return a profile.
async function handle(request) {
  if (request.method === 'GET') return getProfile(request.url.split('/').at(-1));
  const email = new URLSearchParams(await text(request)).get('email');
  return getProfile(await retryOnce(() => signUp(email)));
}

createServer(async (request, response) => {
  try {
    const profile = await handle(request);
    response.writeHead(profile ? 200 : 404).end(profile);
  } catch (error) {
    log(error);
    response.writeHead(500).end();
  }
}).listen(PORT, '127.0.0.1');

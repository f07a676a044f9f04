// An HTTP server that takes orders. It leaves timeouts and failovers to PgBouncer.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import pg from 'pg';

const { PORT, DATABASE_URL } = process.env;
if (!PORT || !DATABASE_URL) throw new Error('Start this server with `replab drill`.');

const pool = new pg.Pool({ connectionString: DATABASE_URL });
// Without these listeners, a broken connection would crash the process.
pool.on('error', () => {});
pool.on('connect', (client) => client.on('error', () => {}));

async function waitForPgBouncer() {
  for (let attempt = 1; ; attempt++) {
    try {
      return await pool.query('SELECT 1');
    } catch (error) {
      if (error.code !== 'ECONNREFUSED' || attempt === 100) throw error;
      await setTimeout(100);
    }
  }
}

async function placeOrder(item) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    await client.query('INSERT INTO orders (item) VALUES ($1)', [item]);
    await client.query('COMMIT');
    client.release();
  } catch (error) {
    await client.query('ROLLBACK').catch(() => {});
    client.release(true); // This closes the connection to PgBouncer, but not the one to PostgreSQL.
    throw error;
  }
}

await waitForPgBouncer();
createServer(async (request, response) => {
  try {
    await placeOrder(new URLSearchParams(await text(request)).get('item'));
  } catch (error) {
    console.error(String(error));
    response.statusCode = 500;
  }
  response.end();
}).listen(PORT, '127.0.0.1');

// A server that takes orders. BUG takes one of its fixes out. With READERS=1, it also reads at a replica.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import pg from 'pg';

const { BUG, READERS, PORT, DATABASE_URL, REPLICA_URL } = process.env;
if (!PORT || !DATABASE_URL || !REPLICA_URL) throw new Error('Start this server with `replab drill --serve`.');

const timeouts = {
  query_timeout: BUG === 'hangs' ? 0 : 1000,
  connectionTimeoutMillis: BUG === 'hangs-at-login' ? 0 : 1000,
};

function isFatal(error) {
  if (BUG === 'never-reconnects') return false;
  return BUG !== 'stays-at-old-leader' || error.code !== '25006'; // The transaction is read-only.
}

function openPool(connectionString) {
  const idle = [];
  return async (sql, values) => {
    let client = idle.pop();
    if (client === undefined) {
      client = new pg.Client({ connectionString, ...timeouts });
      if (BUG !== 'crashes') client.on('error', () => {}); // The next query reports it.
      await client.connect();
    }
    try {
      return await client.query(sql, values).finally(() => idle.push(client));
    } catch (error) {
      // The other idle connections lead to the same node, and each would cost one more request.
      if (isFatal(error)) for (const old of idle.splice(0)) old.connection.stream.destroy();
      throw error;
    }
  };
}

const leader = openPool(DATABASE_URL);
const replica = openPool(REPLICA_URL);

createServer(async (request, response) => {
  try {
    const item = new URLSearchParams(await text(request)).get('item');
    if (READERS) await replica('select count(*) from orders');
    await (request.method === 'POST'
      ? leader('insert into orders (item) values ($1)', [item])
      : leader('select 1'));
  } catch (error) {
    console.error(String(error));
    response.statusCode = 500;
  }
  response.end();
}).listen(PORT, '127.0.0.1');

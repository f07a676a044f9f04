// Increments a key for each request. With the argument `fragile`, it crashes when it loses an idle connection.
import { createServer } from 'node:http';
import { connect } from 'node:net';

const { REDIS_URL, PORT } = process.env;
if (!REDIS_URL || !PORT) throw new Error('REDIS_URL or PORT is empty');
const { hostname, port, password } = new URL(REDIS_URL);
const open = () => connect(Number(port), hostname).on('error', ({ message }) => console.error(message));

if (process.argv[2] === 'fragile')
  open()
    .on('close', () => {
      throw new Error('the idle connection is lost');
    })
    .resume();

createServer((_request, response) => {
  const socket = open();
  response.statusCode = 503;
  let replies = '';
  socket.on('data', (bytes) => {
    replies += bytes;
    if (replies === '+OK\r\n') return;
    if (/^:/m.test(replies)) response.statusCode = 200;
    socket.destroy();
  });
  socket.on('close', () => response.end());
  socket.write(`${password && `AUTH ${password}\r\n`}*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n`);
}).listen(Number(PORT), '127.0.0.1');

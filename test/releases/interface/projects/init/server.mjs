import { createServer } from 'node:http';

if (!process.env.PORT) throw new Error('PORT is empty');
createServer((_request, response) => response.end()).listen(Number(process.env.PORT), '127.0.0.1');

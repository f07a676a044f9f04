// A node that copies each write to the others once, and keeps its values on its disk. Some keys make it misbehave.
import { spawn } from 'node:child_process';
import { createReadStream, existsSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { createInterface } from 'node:readline';

const self = process.env.REPLAB_NODE;
const file = `${process.env.REPLAB_DATA_DIR}/values.json`;
const values = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
const print = (text) => writeSync(1, text);
const send = (dest, body, src = self) => print(`${JSON.stringify({ src, dest, body })}\n`);
const reply = ({ src, body }, fields = {}) =>
  send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields });
const greeters = [];
let others = [];

function store({ key, value }) {
  values[key] = value;
  writeFileSync(file, JSON.stringify(values));
}

const tricks = {
  debug: () => print('got a write\n'),
  stranger: () => send('n9', { type: 'copy' }),
  unnamed: ({ src }) => send(src, { type: 'write_ok' }),
  mistyped: (message) => reply(message, { type: 'ok' }),
  refuse: (message) => reply(message, { type: 'error', code: 11, text: 'no \u001B[2Jleader' }),
  unsure: (message) => reply(message, { type: 'error', code: 13 }),
  deep: () =>
    print(`{"src":"n0","dest":"lin-kv","body":{"type":"read","key":${'['.repeat(1e5)}${']'.repeat(1e5)}}}\n`),
  crash() {
    throw new RangeError('the log is too short');
  },
  flood() {
    for (;;) print('{"src":"n0","dest":"c0","body":{}}\n'.repeat(100));
  },
  endless() {
    for (;;) print('x'.repeat(65_536));
  },
  child: (message) => reply(message, { value: spawn('sleep', ['600'], { stdio: 'ignore' }).pid }),
  greeters: (message) => reply(message, { value: greeters.toSorted((a, b) => a.localeCompare(b)).join() }),
  client: (message) =>
    reply(message, { value: `${message.src} ${message.body.token}`, token: `from ${self}` }),
  // The request goes on under the name of its client, so another node replies.
  forwarded: (message) =>
    self === 'n0' ? send('n1', message.body, message.src) : reply(message, { value: self }),
  service: ({ src, body }) => send('lin-kv', body, src),
};

const handlers = {
  init(message) {
    others = message.body.node_ids.filter((id) => id !== self);
    for (const id of others) send(id, { type: 'greet' });
    reply(message);
  },
  greet: ({ src }) => greeters.push(src),
  copy: ({ body }) => store(body),
  write(message) {
    store(message.body);
    for (const id of others) send(id, { ...message.body, type: 'copy' });
    reply(message);
  },
  read(message) {
    const value = values[message.body.key];
    reply(message, value === undefined ? { type: 'error', code: 20 } : { value });
  },
};

for await (const line of createInterface({ input: createReadStream('/dev/stdin') })) {
  const message = JSON.parse(line);
  if (typeof message.id !== 'number') throw new Error(`no id in ${line}`);
  console.error(`got ${message.body.type} ${JSON.stringify(message.body.value)}`);
  (tricks[message.body.key] ?? handlers[message.body.type])(message);
}

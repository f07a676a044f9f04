// A node for `replab challenge`. `replab help own-nodes` describes the messages.
// Standard output is only for messages: print your own notes with console.error.

// Unlike `import`, these lines work whatever the "type" of your package.json is.
const fs = process.getBuiltinModule('node:fs');
const readline = process.getBuiltinModule('node:readline');

type Body = Record<string, any>;
type Message = { src: string; dest: string; body: Body };

let nodeId = '';
/** All nodes except this one. */
let peers: string[] = [];

// Your part: one function for each type of message.

const handlers: Record<string, (message: Message) => void> = {
  init(message) {
    nodeId = message.body.node_id;
    peers = message.body.node_ids.filter((id: string) => id !== nodeId);
    // Load your records, and start your timers here.
    reply(message);
  },

  echo(message) {
    reply(message, { echo: message.body.echo });
  },
};

// Helpers.

function send(dest: string, body: Body): void {
  console.log(JSON.stringify({ src: nodeId, dest, body }));
}

/** Answers a message of the type X with the type X_ok. */
function reply({ src, body }: Message, fields: Body = {}): void {
  send(src, { type: `${body.type}_ok`, ...fields, in_reply_to: body.msg_id });
}

/** The codes: 11 not now, 20 no such key, 22 wrong old value. They promise that the request has no effect. */
function refuse(message: Message, code: number, text: string): void {
  reply(message, { type: 'error', code, text });
}

const callbacks = new Map<number, (body: Body) => void>();
// After a crash, a late reply to the old process must not match a new request.
let lastId = Date.now() * 1000;

/** Calls `onReply` with the body of the reply. If a message is lost, that never happens. */
function request(dest: string, body: Body, onReply: (body: Body) => void): void {
  lastId += 1;
  callbacks.set(lastId, onReply);
  send(dest, { ...body, msg_id: lastId });
}

function every(ms: number, work: () => void): void {
  setInterval(work, ms).unref();
}

/** Feeds the picture. The fields are role, leader, epoch, position and values; give those that you have. */
function showState(state: Body): void {
  console.error(`replab: ${JSON.stringify(state)}`);
}

const recordFile = `${process.env.REPLAB_DATA_DIR ?? '.'}/records`;

/** Adds a record to a file that survives a crash of the node. */
function saveRecord(record: Body): void {
  fs.appendFileSync(recordFile, `${JSON.stringify(record)}\n`);
}

/** All saved records, the oldest first. */
function loadRecords(): Body[] {
  if (!fs.existsSync(recordFile)) return [];
  const bytes = fs.readFileSync(recordFile);
  // A crash may have cut the last record short. It must go before the next one is added.
  fs.truncateSync(recordFile, bytes.lastIndexOf('\n') + 1);
  const lines = bytes.toString().split('\n');
  return lines.slice(0, -1).map((line) => JSON.parse(line));
}

readline.createInterface({ input: process.stdin }).on('line', (line) => {
  const message: Message = JSON.parse(line);
  const { type, in_reply_to: answered } = message.body;
  if (answered !== undefined) {
    callbacks.get(answered)?.(message.body);
    callbacks.delete(answered);
  } else if (handlers[type] !== undefined) handlers[type](message);
  else if (message.body.msg_id === undefined) console.error(`no handler for ${line}`);
  else refuse(message, 10, `add a function for "${type}" to the handlers of your node`);
});

import { expect, onTestFinished, test, vi } from 'vitest';
import { QueryGate } from '../../../src/cluster/proxy/query-gate.ts';
import { createLinks } from '../../../src/cluster/proxy/links.ts';
import { holdBytes } from '../../../src/cluster/proxy/room.ts';
import { readBytes } from '../../../src/cluster/proxy/socket.ts';
import { CommitWatch, type CommitNotice } from '../../../src/wire/commit-watch.ts';
import type { Conversation, ConversationHost, PendingCommit } from '../../../src/wire/conversation.ts';
import { protocols } from '../../../src/cluster/proxy/protocols.ts';
import { PgConversation } from '../../../src/wire/postgres/conversation.ts';
import { until } from '../../support/until.ts';
import { dial, faultsOf, listen, type End } from './support.ts';

/**
 * A reader that can be made to fail, which the real ones cannot. A capital letter is a commit, and the next bytes of the
 * server answer it. `?` is unreadable, `!` meets a bug, and `2` meets one that sends it twice.
 */
class Letters implements Conversation {
  readonly #host: ConversationHost;
  #backlog = '';
  #pending: PendingCommit | null = null;
  mostBacklog = 0;

  constructor(host: ConversationHost) {
    this.#host = host;
  }

  get backlogBytes(): number {
    return this.#backlog.length;
  }

  get isBusy(): boolean {
    return this.#backlog !== '';
  }

  fromClient(bytes: Uint8Array): void {
    this.#backlog += Buffer.from(bytes).toString();
    this.mostBacklog = Math.max(this.mostBacklog, this.backlogBytes);
    this.#advance();
  }

  fromServer(bytes: Uint8Array): void {
    if (this.#pending?.succeed() === false) return;
    this.#pending = null;
    this.#host.toClient(bytes);
    this.#advance();
  }

  serverEnded(): void {
    if (this.#pending !== null) this.#host.toClient(Buffer.from('last'));
  }

  #advance(): void {
    while (this.#pending === null && this.isBusy) {
      const [text] = /^[a-z]+|^./.exec(this.#backlog)!;
      this.#backlog = this.#backlog.slice(text.length);
      if (text === '!') throw new Error('a bug');
      if (/^[A-Z]/.test(text) && this.#host.wantsCommits) {
        this.#pending = this.#host.beginCommit({
          statement: text,
          pattern: text,
          statements: [],
          tables: [],
        });
        if (this.#pending === null) return;
      }
      this.#host.toServer(Buffer.from(text));
      if (text === '2') this.#host.toServer(Buffer.from(text));
      if (text === '?') this.#host.stepAside('it is garbage');
    }
  }
}

/** The links run in this thread, so that they find the test's reader. */
async function startTapped(...texts: readonly string[]) {
  const readers: Letters[] = [];
  const spy = vi
    .spyOn(protocols, 'resp')
    .mockImplementation((host) => readers[readers.push(new Letters(host)) - 1]!);
  const notices: CommitNotice[] = [];
  const links = createLinks(new CommitWatch((notice) => notices.push(notice)), new QueryGate());
  onTestFinished(() => {
    links.close();
    spy.mockRestore();
  });
  const target = await listen();
  const { port } = target;
  links.upstream('n1', {
    replicationPort: port,
    clientPort: port,
    servicePorts: { server: port, sentinel: port },
  });
  const ports = await links.open({ links: [{ from: 'client', to: 'n1', wire: 'resp' }], maxClients: 10 });
  const faults = (...all: readonly string[]) => links.setFaults(faultsOf(['n1'], ...all));
  faults(...texts);
  const connect = async (at = Object.values(ports)[0]!) => {
    const before = target.accepted.length;
    return { client: await dial(at), server: await until('the dial', () => target.accepted[before]) };
  };
  const forgotten = () => until('no connection', () => links.counters().links[0]!.connections === 0);
  return { links, notices, readers, faults, connect, forgotten, ...(await connect()) };
}

const textOf = (end: End): string => end.received().toString();
const gets = (end: End, text: string) => until(text, () => textOf(end) === text, { show: () => textOf(end) });

/** The server answers each commit with its small letter. */
function answerAll({ socket }: End): void {
  socket.on('data', (chunk) => socket.write(String(chunk).toLowerCase()));
}

const idleTrap = 'trap hang --nth 100';

test.each([
  ['lose-request', 'AB', 'link n1:client --delay 20ms'],
  ['lose-reply', 'ABC', 'link client:n1 --delay 20ms'],
])('%s breaks behind the earlier answers, and the server gets only %s (%s)', async (effect, sent, shape) => {
  const { client, server, forgotten } = await startTapped(`trap ${effect} --nth 3`, shape);
  answerAll(server);
  client.socket.write('ABCDE');
  await until('the break', () => client.ended && (server.closed || server.ended));
  expect([textOf(client), textOf(server)]).toEqual(['ab', sent]);
  client.socket.end();
  await forgotten();
});

test.each(['lose-request', 'lose-reply'])(
  '%s with --delay loses nothing, and keeps the order',
  async (effect) => {
    const { client, server, links } = await startTapped(`trap ${effect} --nth 2 --delay 50ms`);
    answerAll(server);
    client.socket.write('ABC');
    await gets(client, 'abc');
    expect(Object.values(links.counters().traps)).toMatchObject([{ delayEndedBy: 'time' }]);
  },
);

test.each([
  ['lose-request', 'A'],
  ['lose-reply', 'AB'],
])(
  'the end of %s with --delay drops the delayed bytes, and the server has got only %s',
  async (effect, sent) => {
    const { client, server, notices, faults } = await startTapped(`trap ${effect} --nth 2 --delay 1h`);
    answerAll(server);
    client.socket.write('A');
    await gets(client, 'a');
    client.socket.write('B');
    await until('the trap', () => notices.length > 0);
    faults();
    await until('the break', () => client.ended && (server.closed || server.ended));
    expect([textOf(client), textOf(server)]).toEqual(['a', sent]);
  },
);

test.each([
  ['close', undefined],
  ['reset', 'ECONNRESET'],
])('with --pipeline, all commits run and no answer comes before the %s', async (ending, code) => {
  const { client, server } = await startTapped(`trap lose-reply --pipeline --ending ${ending} --nth 3`);
  let error: NodeJS.ErrnoException | undefined;
  client.socket.on('error', (thrown) => (error = thrown));
  answerAll(server);
  client.socket.write('A');
  await gets(client, 'a');
  client.socket.write('BCDE');
  await until('the break', () => client.ended || client.closed);
  expect([textOf(client), textOf(server), error?.code]).toEqual(['a', 'ABCDE', code]);
});

test('a cut holds the break too, and a client that ignores the break is closed', async () => {
  const trap = 'trap lose-reply --nth 2';
  const { client, server, faults, forgotten } = await startTapped(trap, 'cut n1:client');
  answerAll(server);
  client.socket.write('AB');
  await until('the trap', () => server.closed);
  expect([textOf(client), client.ended]).toEqual(['', false]);
  faults(trap);
  await until('the break', () => client.ended);
  expect(textOf(client)).toBe('a');
  await forgotten();
});

test('a hung connection hides even the end of the server, until the heal breaks it', async () => {
  const { client, server, notices, faults, connect } = await startTapped('trap hang');
  answerAll(server);
  client.socket.write('AB');
  await until('the trap', () => notices.length > 0);
  server.socket.end('bye');
  await until('the end of the server', () => server.closed);
  await connect();
  expect([client.ended, client.closed]).toEqual([false, false]);
  expect(faults().traps['f1']!.fired).toMatchObject({ statement: 'A', node: 'n1' });
  await until('the break', () => client.ended);
  expect([textOf(client), textOf(server)]).toEqual(['', 'A']);
});

test.each(['end', 'resetAndDestroy', 'discard'] as const)('a hung session lasts until %s', async (how) => {
  const { client, server, notices, links, forgotten } = await startTapped('trap hang');
  answerAll(server);
  client.socket.write('A');
  await until('the trap', () => notices.length > 0);
  expect(server.closed).toBe(false);
  if (how === 'discard') links.discard('n1');
  else client.socket[how]();
  await until('the end of the session', () => server.closed);
  await forgotten();
});

test.each(['end', 'resetAndDestroy'] as const)(
  'requests that wait in the tap outlast the %s of their client',
  async (how) => {
    const { client, server, connect } = await startTapped(idleTrap);
    client.socket.write('ABC');
    await gets(server, 'A');
    client.socket[how]();
    await connect();
    answerAll(server);
    server.socket.write('a');
    await until('the end', () => server.ended || server.closed);
    expect(textOf(server)).toBe('ABC');
  },
);

test('the tap stops reading while much waits behind a commit', async () => {
  const { client, server, readers } = await startTapped(idleTrap);
  const text = `A${'x'.repeat(16 * holdBytes)}`;
  client.socket.end(text);
  await until('a backlog', () => readers[0]!.backlogBytes >= holdBytes);
  server.socket.write('a');
  await until('the end', () => server.ended);
  expect(server.received().length).toBe(text.length);
  expect(readers[0]!.mostBacklog).toBeLessThanOrEqual(holdBytes + readBytes);
});

test.each([
  [16, 0],
  [96, 1],
])(
  'a client that writes %i MiB before it reads gets all answers, with %i warnings',
  async (mebibytes, warnings) => {
    const { client, server, notices } = await startTapped('trap hang --nth 100000');
    const request = Buffer.alloc(mebibytes * 2 ** 20, 'A'.padEnd(128 * 1024, 'x'));
    server.socket.removeAllListeners('data').on('data', (chunk) => server.socket.write(chunk));
    client.socket.removeAllListeners('data').pause();
    await new Promise((resolve) => client.socket.write(request, resolve));
    client.socket.resume();
    await until('all answers', () => client.socket.bytesRead === request.length);
    expect(notices).toHaveLength(warnings);
  },
);

test('when the server ends, the client gets what was held, and the commit is no longer in flight', async () => {
  const { client, server, connect } = await startTapped('trap lose-request --nth 2');
  client.socket.write('A');
  await gets(server, 'A');
  server.socket.end();
  await until('the end', () => client.ended);
  expect(textOf(client)).toBe('last');
  const next = await connect();
  next.client.socket.write('B');
  await gets(next.server, 'B');
});

test('a connection that became unreadable earlier is reported once, when it sends under a trap', async () => {
  const { client, server, notices, faults, links } = await startTapped();
  client.socket.write('?');
  await gets(server, '?');
  faults('trap lose-request');
  expect(notices).toEqual([]);
  for (const text of ['?A', '?AA']) {
    client.socket.write('A');
    await gets(server, text);
  }
  expect(notices).toEqual([{ name: 'unread-traffic', node: 'n1', reason: 'it is garbage' }]);
  expect(links.counters().traps['f1']!.unread).toEqual([{ reason: 'it is garbage', connections: 1 }]);
});

test('a bug in a reader changes nothing without a trap, and breaks only its connection under one', async () => {
  const log = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  const { client, server, notices, faults, connect } = await startTapped();
  client.socket.write('a!b');
  await gets(server, 'a!b');
  faults(idleTrap);
  const other = await connect();
  other.client.socket.write('a!');
  await until('the break', () => other.client.ended);
  const notice = { reason: expect.stringContaining('a bug in replab'), isBug: true };
  expect(notices).toMatchObject([notice, notice]);
  expect(textOf(other.server)).toBe('');
  expect(log).toHaveBeenCalledTimes(2);
  server.socket.write('c');
  await gets(client, 'c');
});

test('without a trap, bytes that a reader has changed never leave, and the log names the invariant', async () => {
  const log = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  const { client, server } = await startTapped();
  client.socket.end('a2b');
  await until('the end', () => server.ended);
  expect(textOf(server)).toBe('a2b');
  expect((log.mock.calls[0]![1] as Error).stack).toMatch(/passes at once and unchanged\n[^]*tap\.ts/);
});

test('the start that a reader of PostgreSQL has gathered still reaches the server after a bug', async () => {
  const log = vi.spyOn(console, 'error').mockImplementation(() => {});
  const start = vi.spyOn(PgConversation.prototype, 'fromClient');
  onTestFinished(() => [log, start].forEach((spy) => spy.mockRestore()));
  const { connect } = await startTapped();
  vi.mocked(protocols.resp).mockImplementation(protocols.postgres);
  const { client, server } = await connect();
  client.socket.write('\0\0');
  await until('the first bytes', () => start.mock.calls.length > 0);
  start.mockImplementation(() => expect.unreachable());
  client.socket.write('rest');
  await gets(server, '\0\0rest');
});

test('the hub of the data has a tap, and that of a Sentinel has none', async () => {
  const { links, connect, notices } = await startTapped('trap lose-request');
  const hubs = await links.openHubs({
    node: 'n1',
    services: ['server', 'sentinel'],
    dialsFromOwnAddress: true,
  });
  const [sentinel, data] = [await connect(hubs['sentinel']), await connect(hubs['server'])];
  sentinel.client.socket.write('S');
  await gets(sentinel.server, 'S');
  data.client.socket.write('D');
  await until('the break', () => data.client.ended);
  expect(notices).toMatchObject([{ statement: 'D' }]);
});

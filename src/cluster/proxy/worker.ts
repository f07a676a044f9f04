/**
 * The entry of the proxy's worker thread. It carries out the requests that `Proxy` in `host.ts` sends and documents.
 *
 * An uncaught error ends the thread, also one from accepting a connection, and `host.ts` reports it. A proxy that went on
 * could cause faults that the user did not ask for. Only taps catch errors: those of their protocol parsers.
 */
import { parentPort } from 'node:worker_threads';
import { assert } from '../../lib/assert.ts';
import { CommitWatch } from '../../wire/commit-watch.ts';
import { pollUntil } from '../os/poll.ts';
import { Blackhole } from './blackhole.ts';
import { createLinks } from './links.ts';
import type { FromProxy, ProxyMethod, ProxyMethods, ToProxy } from './message.ts';
import { ReadChecker } from './read-checker.ts';
import { QueryGate } from './query-gate.ts';
import { Tracer } from './tracer.ts';

assert(parentPort !== null, 'the proxy runs in a worker thread');
const host = parentPort;
const commits = new CommitWatch((notice) => send({ type: 'notice', notice }));
let tracer: Tracer | null = null;
const reads = new ReadChecker(commits, send);
const blackhole = new Blackhole();
const gate = new QueryGate(blackhole);
const links = createLinks(commits, gate, blackhole);

/** The longest wait for a delayed request to commit. It may wait for the lock of a client that never ends its transaction. */
const lateRequestMs = 5000;

type Handlers = {
  readonly [M in ProxyMethod]: (
    params: ProxyMethods[M]['params'],
  ) => ProxyMethods[M]['result'] | Promise<ProxyMethods[M]['result']>;
};

const handlers: Handlers = {
  open: links.open,
  openEntrances: links.openEntrances,
  openHubs: links.openHubs,
  identify({ node, pids }) {
    links.identify(node, pids);
    return null;
  },
  async route(routes) {
    links.route(routes);
    await blackhole.settle();
    return null;
  },
  async upstream({ node, ports }) {
    links.upstream(node, ports);
    await blackhole.settle();
    return null;
  },
  setFaults: links.setFaults,
  discard: links.discard,
  closeLinks(node) {
    links.closeLinks(node);
    return null;
  },
  counters: links.counters,
  async setGate(rule) {
    await gate.set(rule);
    return null;
  },
  viewGate: () => gate.view(),
  async switchTrace(isOn) {
    // After a trace, the sweep looks at the data. So a delayed request has to commit before that, or never.
    if (!isOn) {
      commits.cancelDelays();
      await pollUntil(() => !commits.hasLateRequest, { pauseMs: 5, withinMs: lateRequestMs });
    }
    tracer?.stop();
    if (isOn) tracer = new Tracer(commits);
    return null;
  },
  readTrace() {
    assert(tracer !== null, 'a trace is read only after it has begun');
    return tracer.next();
  },
  viewTrace() {
    assert(tracer !== null, 'a trace is viewed only after it has begun');
    return tracer.progress;
  },
  startReads: (allow) => reads.start(allow),
  stopReads: () => reads.stop(),
  forgetWrites: () => reads.forgetWrites(),
  settleRead: ({ suspect, repeated }) => reads.settle(suspect, repeated),
  close() {
    links.close();
    return null;
  },
};

async function handle<M extends ProxyMethod>(
  id: number,
  method: M,
  params: ProxyMethods[M]['params'],
): Promise<void> {
  try {
    send({ type: 'result', id, result: await handlers[method](params) });
  } catch (error) {
    send({ type: 'error', id, error: error instanceof Error ? error : new Error(String(error)) });
  }
}

function send(message: FromProxy): void {
  host.postMessage(message);
}

host.on('message', (message: ToProxy) => void handle(message.id, message.method, message.params));
send({ type: 'ready' });

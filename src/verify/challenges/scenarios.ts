/**
 * Scripted tests of a user's node, about crashes and about the log of one leader, n0. Each provokes one typical bug,
 * such as a write that is acknowledged before it is on disk.
 *
 * Nodes and clients are numbers: `host.read(1, key, [2])` lets client 1 read at n2, and a write goes to n0 by default.
 * `requireFresh` fails the run if a read misses a write. Its `Symptom` has the verdict, and the hints to show.
 */
import { quoteOperation } from '../checkers/words.ts';
import type { Operation } from '../history/operation.ts';
import { planCas, planPatientRead, planRead } from '../workloads/messages/keys.ts';
import { holdBack, holdMessages } from './nemesis.ts';
import type { Scenario, ScenarioHost, Symptom } from './scenario.ts';

/** Reads until the node shows the write, or until a read begins after `untilMs`. Returns the last read. */
export async function waitForWrite(
  host: ScenarioHost,
  write: Operation,
  { client, node, untilMs }: Readonly<Record<'client' | 'node' | 'untilMs', number>>,
): Promise<Operation> {
  for (;;) {
    const read = await host.request(client, planRead(write.key!, node));
    if (read.output === write.input || read.startMs! > untilMs) return read;
    await host.sleep(30);
  }
}

/** Waits up to 1 s until the write reaches the one of n1 and n2 that is not `host.follower`. */
async function waitForOtherFollower(host: ScenarioHost, write: Operation): Promise<void> {
  // The followers have the indexes 1 and 2.
  const node = 3 - host.follower;
  await waitForWrite(host, write, { client: 2, node, untilMs: write.endMs! + 1000 });
}

export async function restart(host: ScenarioHost, nodes: string): Promise<void> {
  await host.withFault(`kill ${nodes}`, () => Promise.resolve());
}

const crashLoss: Symptom = {
  promise: 'linearizable',
  broken: 'A crash lost a value',
  hints: { 'one-node': [2, 3], failover: [1, 6], quorums: [1] },
};

/** Only a second restart shows whether the first one has damaged the files. No write in between can repair them. */
export const restartedCluster: Scenario = {
  summary: 'every node is killed right after a write, and restarted twice',
  async run(host) {
    const key = host.createKey();
    const all = [...host.nodes.keys()];
    await host.write(0, key, all);
    const write = await host.write(0, key, all);

    for (let i = 0; i < 2; i += 1) {
      await restart(host, host.nodes.join());
      host.requireFresh(crashLoss, write, await host.read(0, key, all));
    }
  },
};

export const restartAfterCas: Scenario = {
  summary: 'the node is killed right after a cas, and restarted',
  async run(host) {
    const key = host.createKey();
    const { input } = await host.write(0, key);
    const cas = await host.request(0, planCas(key, input as number, host.nextValue()));
    await restart(host, 'n0');
    if (cas.outcome === 'ok') host.requireFresh(crashLoss, cas, await host.read(0, key, [0]));
  },
};

const disorder: Symptom = {
  promise: 'consistent-prefix',
  broken: 'A node showed writes out of their order',
  hints: { followers: [2, 3] },
};

const droppedEntry: Symptom = {
  promise: 'convergence',
  broken: 'A follower did not apply all entries that reached it out of order',
  hints: { followers: [2, 3] },
};

/**
 * Each of 20 writes travels in a message of its own, which takes up to 6 s. So the follower has gaps for seconds, and
 * is read all the while.
 */
export const shuffledWrites: Scenario = {
  summary: 'writes of 20 keys reach a follower in a random order',
  async run(host) {
    const { nodes, follower } = host;
    const newestFirst: Operation[] = [];

    // The first message opens the connection. Under the fault, all others would wait for that, and keep their order.
    const opening = await host.write(0, host.createKey());
    await waitForWrite(host, opening, { client: 1, node: follower, untilMs: opening.endMs! + 3000 });

    const shuffle = `link n0:${nodes[follower]} --both --delay 3s --jitter 3s --reorder 100% --add`;
    await host.withFault(shuffle, async () => {
      while (newestFirst.length < 20) {
        const write = await host.write(0, host.createKey());
        newestFirst.unshift(write);
        await requirePrefix(host, newestFirst);
        // Once the other follower has the write, a leader that sends batches needs a new message for the next one.
        await waitForOtherFollower(host, write);
      }
      for (const pauseMs of [400, 600, 800]) {
        await host.sleep(pauseMs);
        await requirePrefix(host, newestFirst);
      }
    });

    await host.requireAgreement(
      Object.fromEntries(newestFirst.map(({ key }) => [key!, droppedEntry] as const)),
    );
  },
};

/** Once the follower shows one write, it must show all earlier ones. */
async function requirePrefix(host: ScenarioHost, newestFirst: readonly Operation[]): Promise<void> {
  /** A later write that the follower has shown, and the read that showed it. */
  let later: { readonly write: Operation; readonly read: Operation } | null = null;
  for (const write of newestFirst) {
    const read = await host.request(1, planRead(write.key!, host.follower));
    if (host.hasTimedOut(read)) return;
    if (read.outcome !== 'ok') continue;
    if (read.output === write.input) later = { write, read };
    else if (read.output === null && later !== null) {
      const why = `${read.node} had ${quoteOperation(later.write)}, but not the earlier ${quoteOperation(write)}`;
      host.fail(disorder, why, [write, later.write, later.read, read]);
    }
  }
}

const noResend: Symptom = {
  promise: 'convergence',
  broken: 'A node never got a write whose message was dropped',
  hints: { 'catch-up': [1, 2], 'many-leaders': [4] },
};

/** The follower misses a write, and no later write reveals the gap to it. So the write must be sent again unprompted. */
async function dropLastWrite(host: ScenarioHost, symptom: Symptom): Promise<void> {
  const key = host.createKey();
  await host.withFault(`isolate ${host.nodes[host.follower]}`, async () => {
    const write = await host.write(0, key);
    // By then, a leader that sends batches has sent this write.
    await waitForOtherFollower(host, write);
  });
  await host.requireAgreement({ [key]: symptom });
}

export const droppedWrite: Scenario = {
  summary: 'a node misses the last write',
  run: (host) => dropLastWrite(host, noResend),
};

const countedTwice: Symptom = {
  promise: 'convergence',
  broken: 'After delayed replies from the leader, a follower no longer catches up',
  hints: { 'catch-up': [2] },
};

/**
 * While its messages are held, the leader may send the same entry several times. A follower that appends each copy
 * reports too high a position, so it never gets the next entry.
 */
export const repeatedEntry: Scenario = {
  summary: 'a follower gets all delayed replies of the leader at once, and then misses a write',
  async run(host) {
    await host.withFault(holdMessages('n0', host.nodes[host.follower]!), async () => {
      await host.write(0, host.createKey());
      await host.sleep(1000);
    });
    await dropLastWrite(host, countedTwice);
  },
};

const forgottenEntry: Symptom = {
  promise: 'consistent-prefix',
  broken: 'A crash lost a value that the node had served',
  hints: { 'catch-up': [3] },
};

const wrongPosition: Symptom = {
  promise: 'convergence',
  broken: 'A write after a restart did not reach every node',
  hints: { 'catch-up': [3, 4] },
};

/**
 * Restarts a node while messages to it are delayed, so that a read shows what it had saved, and not what another node
 * sends it again. A cut instead of the delay could block the node's `init`.
 */
async function restartAndRead(host: ScenarioHost, node: number, restarts: number): Promise<void> {
  const key = host.createKey();
  const write = await host.write(0, key);
  await host.requireAgreement({ [key]: wrongPosition });
  const before = await host.read(1, key, [node]);

  await host.withFault(`link ${host.nodes.join()}:${host.nodes[node]} --delay 2s --add`, async () => {
    for (let i = 0; i < restarts; i += 1) {
      await restart(host, host.nodes[node]!);
      const after = await host.request(1, planRead(key, node));
      if (before.output === write.input) host.requireFresh(forgottenEntry, write, after, [before]);
    }
  });
}

/**
 * Finds nodes whose log grows when they restart, which gives a wrong position after the next restart.
 * Such a leader leaves a gap before its next entry, and such a follower skips an entry as one that it already has.
 */
export const restartedNodes: Scenario = {
  summary: 'the leader and then a follower are killed and restarted twice, and get new writes',
  async run(host) {
    await restartAndRead(host, 0, 1);
    await restartAndRead(host, 0, 1);
    await restartAndRead(host, host.follower, 2);

    const { key } = await host.write(0, host.createKey());
    await host.requireAgreement({ [key!]: wrongPosition });
  },
};

const backInTime: Symptom = {
  promise: 'monotonic-reads',
  broken: 'A client that never writes read backwards in time',
  hints: { 'read-your-writes': [4] },
};

/** In `sessionKv`, client 1 writes k1, and client 2 only reads it. */
export const laggingSecondRead: Scenario = {
  summary: 'a client reads a new value from the leader, and then asks a follower that lacks it',
  async run(host) {
    await host.beginFault(holdBack(host.nodes[host.follower]!));
    const write = await host.write(1, 'k1');
    const first = await host.read(2, 'k1', [0]);
    const second = await host.request(2, planPatientRead('k1', host.follower));
    if (first.output === write.input) host.requireFresh(backInTime, write, second, [first]);
  },
};

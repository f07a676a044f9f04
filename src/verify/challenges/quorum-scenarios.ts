/**
 * Scripted tests of a user's leaderless node, with quorums of three among five. A request usually has two rounds: it
 * asks a quorum for its versions, and then stores a value on a quorum. replab cannot tell these messages apart. To stop
 * a request in between, it holds back the replies to the first round, cuts the links that the second needs, and then
 * delivers the replies. A write that is stopped so at n0 exists only on n0 and n1. If a read there returns it without a
 * finished read repair, a later read on n2, n3 and n4 returns the older value.
 *
 * Nodes and clients are numbers: `host.read(1, key, [2])` lets client 1 read at n2, and a write goes to n0 by default.
 * `requireFresh` fails the run if a read misses a write. Its `Symptom` has the verdict, and the hint to show.
 */
import type { Operation } from '../history/operation.ts';
import { planPatientRead, planRead, planWrite } from '../workloads/messages/keys.ts';
import { holdMessages } from './nemesis.ts';
import type { Scenario, ScenarioHost, Symptom } from './scenario.ts';

const majority = 'n2,n3,n4';

function describeSymptom(broken: string, hint: number): Symptom {
  return { promise: 'linearizable', broken, hints: { quorums: [hint] } };
}

const smallReadQuorum = describeSymptom('A read at a stale node missed a write that three nodes had', 2);
const notHighest = describeSymptom('A read did not return the newest value of its quorum', 2);
const lowVersion = describeSymptom('A write through a stale node lost to an earlier write', 3);
const overwritten = describeSymptom('A delayed write replaced a newer value', 1);
const sameVersion = describeSymptom('Two concurrent writes left the nodes with different values', 3);
const smallWriteQuorum = describeSymptom('A write was acknowledged before three nodes had it', 3);
const notPersisted = describeSymptom('A crash lost a write that three nodes had acknowledged', 1);
const noRepair = describeSymptom('A read returned a value before three nodes had it', 4);

/** Writes a new key. Within `pauseMs`, a node handles a request and its messages arrive, however busy the machine is now. */
async function prepareKey(host: ScenarioHost): Promise<{ readonly key: string; readonly pauseMs: number }> {
  const key = host.createKey();
  const { startMs, endMs } = await host.write(0, key);
  const pauseMs = 60 + endMs! - startMs!;
  await host.sleep(pauseMs);
  return { key, pauseMs };
}

export const staleNodes: Scenario = {
  summary: 'two nodes miss a write, and then coordinate a read or a write',
  async run(host) {
    const { key, pauseMs } = await prepareKey(host);
    const missWrite = (): Promise<Operation> => host.withFault('partition n3,n4', () => host.write(0, key));

    // Only the two stale nodes can answer at first.
    let write = await missWrite();
    const release = await host.beginFault(holdMessages('n0,n1,n2', 'n3,n4'));
    const early = host.request(3, planPatientRead(key, 3));
    await host.sleep(pauseMs);
    await release();
    host.requireFresh(smallReadQuorum, write, await early);

    // In the only quorum that is left, just n2 has the write. Its reply is the last one at n3, and the first one at n2.
    for (const node of [3, 2]) {
      write = await missWrite();
      const read = await host.withFault('partition n0,n1', () => host.read(node, key, [node]));
      host.requireFresh(notHighest, write, read);
    }

    // All other writes have rising values, so a node could pass by using the value as its version. This one is lower.
    const lower = host.nextValue();
    await missWrite();
    const replaced = await missWrite();
    write = await host.request(3, planWrite(key, lower, 3));
    if (write.outcome === 'ok')
      host.requireFresh(lowVersion, write, await host.read(0, key, [0]), [replaced]);
  },
};

export const delayedWrite: Scenario = {
  summary: 'a write reaches two nodes after a newer one',
  async run(host) {
    const { key, pauseMs } = await prepareKey(host);
    const release = await host.beginFault(holdMessages('n0', 'n3,n4'));
    const delayed = await host.write(0, key);
    await host.beginFault('cut n1,n2:n0');
    const newer = await host.write(1, key, [1]);
    await host.sleep(pauseMs);
    await release();

    // In the only quorum that is left, just n3 and n4 have got the newer write.
    await host.beginFault('partition n1,n2');
    host.requireFresh(overwritten, newer, await host.read(0, key, [0]), [delayed]);
  },
};

/**
 * Both writes of a key find the same highest version. If they also choose the same new one, each node keeps whichever
 * comes first, or last. Of 8 keys, some then differ between the nodes.
 */
function writeConcurrently(summary: string, coordinators: readonly number[]): Scenario {
  return {
    summary,
    async run(host) {
      const { pauseMs } = await prepareKey(host);
      const all = host.nodes.join();
      const keys = Array.from({ length: 8 }, () => host.createKey());

      const writes = await host.withFault(
        `link ${all}:${all} --delay 80ms --jitter 80ms --reorder 100% --add`,
        async () => {
          const release = await host.beginFault(holdMessages(all, 'n0,n1'));
          const pending: Promise<Operation>[] = [];
          for (const key of keys)
            for (const node of coordinators)
              pending.push(host.request(pending.length, planWrite(key, host.nextValue(), node)));
          await host.sleep(pauseMs);
          await release();
          return Promise.all(pending);
        },
      );

      for (const [key, writesOfKey] of Map.groupBy(writes, (write) => write.key!)) {
        // A write without a reply may still take effect between two reads.
        if (writesOfKey.every(({ outcome }) => outcome === 'ok'))
          await host.requireSameValue(sameVersion, key);
      }
    },
  };
}

export const twoCoordinators = writeConcurrently('two nodes coordinate concurrent writes of a key', [0, 1]);
export const oneCoordinator = writeConcurrently('one node coordinates concurrent writes of a key', [0, 0]);

/**
 * Reads the key from n2, n3 and n4, which the `pending` writes and read repairs could not reach. The run fails if this
 * read lacks a value that a pending write has acknowledged, or that a pending read has returned.
 */
async function askMajority(host: ScenarioHost, pending: readonly Promise<Operation>[]): Promise<void> {
  const operations = await Promise.all(pending);
  await host.beginFault('partition n0,n1');
  const last = await host.read(2, operations[0]!.key!, [2]);

  for (const write of operations.filter(({ f }) => f === 'write')) {
    if (write.outcome === 'ok') host.requireFresh(smallWriteQuorum, write, last);
    const shown = operations.find(({ f, output }) => f === 'read' && output === write.input);
    if (shown !== undefined) host.requireFresh(noRepair, write, last, [shown]);
  }
}

/** The read asks the majority before the write exists there or on n1. So no retry and no gossip can finish the write. */
export const readDuringWrite: Scenario = {
  summary: 'a read finds an unfinished write on another node, and its repair reaches only two nodes',
  async run(host) {
    const { key, pauseMs } = await prepareKey(host);
    const releaseWrite = await host.beginFault(holdMessages(majority, 'n0'));
    const releaseQuery = await host.beginFault(holdMessages('n1', 'n0'));
    const releaseRead = await host.beginFault(holdMessages(majority, 'n1'));
    const write = host.request(0, planWrite(key, host.nextValue(), 0));
    const read = host.request(1, planPatientRead(key, 1));
    await host.sleep(pauseMs);

    await host.beginFault(`cut n0,n1:${majority}`);
    for (const release of [releaseWrite, releaseQuery]) {
      await release();
      await host.sleep(pauseMs);
    }
    await releaseRead();
    await askMajority(host, [write, read]);
  },
};

/**
 * A read at `reader` finds an unfinished write, which exists only on n0 (reader 0) or on n0 and n1 (reader 1). Its read
 * repair can reach n0 and n1, but no third node.
 */
function readAfterWrite(summary: string, reader: 0 | 1): Scenario {
  return {
    summary,
    async run(host) {
      const { key, pauseMs } = await prepareKey(host);
      const unreached = host.nodes.slice(reader + 1).join();

      const releaseWrite = await host.beginFault(holdMessages(unreached, 'n0'));
      const write = host.request(0, planWrite(key, host.nextValue(), 0));
      await host.sleep(pauseMs);
      const endCut = await host.beginFault(`cut n0:${unreached}`);
      await releaseWrite();
      // A write with a timestamp as its version has only one round, so it must begin after the cut.
      const oneRoundWrite = host.request(5, planWrite(key, host.nextValue(), 0));
      await host.sleep(pauseMs);

      const releaseRead = await host.beginFault(holdMessages(majority, `n${reader}`));
      if (reader === 0) await endCut();
      const read = host.request(1, planRead(key, reader));
      await host.sleep(pauseMs);
      await host.beginFault(`cut n0,n1:${majority}`);
      await releaseRead();
      await askMajority(host, [write, oneRoundWrite, read]);
    },
  };
}

export const readOfTwoCopies = readAfterWrite('the same, if two nodes of its quorum have the write', 1);
export const readOfOwnCopy = readAfterWrite('the same, if only its own node has the write', 0);

/** The write exists on n0, n1 and n2. In each quorum that is left, only the reader can have it, and only from its files. */
export const restartedCopies: Scenario = {
  summary: 'only one of the three nodes with a write is restarted, first a replica and then the coordinator',
  async run(host) {
    for (const reader of [2, 0]) {
      const key = host.createKey();
      const reconnect = await host.beginFault('partition n3,n4');
      const write = await host.write(0, key);

      const others = host.nodes.slice(0, 3).toSpliced(reader, 1);
      await host.withFault(`kill ${others.join()}`, async () => {
        await host.withFault(`kill n${reader}`, reconnect);
        host.requireFresh(notPersisted, write, await host.read(reader, key, [reader]));
      });
    }
  },
};

/** The scenarios whose operations the usual demands judge. */
import type { Operation } from '../history/operation.ts';
import { planRead, planWrite } from '../workloads/messages/keys.ts';
import type { Scenario, ScenarioHost } from './scenario.ts';

/** Reads until the node shows the write, or until a read begins after `untilMs`. Returns the last read. */
export async function waitForWrite(
  host: ScenarioHost,
  write: Operation,
  { client, node, untilMs }: Readonly<Record<'client' | 'node' | 'untilMs', number>>,
): Promise<Operation> {
  for (; ; await host.sleep(30)) {
    const read = await host.request(client, planRead(write.key!, node));
    if (read.output === write.input || read.startMs! > untilMs) return read;
  }
}

/**
 * Each of 20 writes travels in a message of its own, which takes up to 6 s. So the follower has gaps for seconds, and
 * is read all the while.
 */
export const shuffledWrites: Scenario = {
  summary: 'writes of 20 keys reach a follower in a random order',
  async run(host) {
    const { nodes, follower } = host;
    const other = follower === 1 ? 2 : 1;
    const newestFirst: string[] = [];
    // Once a node shows one key, it must show all that are read after it.
    const readAll = async (): Promise<void> => {
      for (const key of newestFirst)
        if (host.hasTimedOut(await host.request(1, planRead(key, follower)))) break;
    };
    const shuffle = `link n0:${nodes[follower]} --both --delay 3s --jitter 3s --reorder 100% --add`;
    await host.withFault(shuffle, async () => {
      while (newestFirst.length < 20) {
        const write = await host.write(0, host.createKey());
        newestFirst.unshift(write.key!);
        await readAll();
        // Once the other follower has the write, a leader that sends batches needs a new message for the next one.
        await waitForWrite(host, write, { client: 2, node: other, untilMs: write.endMs! + 1000 });
      }
      for (const pauseMs of [400, 600, 800]) {
        await host.sleep(pauseMs);
        await readAll();
      }
    });
  },
};

/** Only a second start reads the files as the first one has left them. `use` follows each start. */
async function restartTwice(host: ScenarioHost, nodes: string, use: () => Promise<unknown>): Promise<void> {
  for (let i = 0; i < 2; i += 1) {
    await host.withFault(`kill ${nodes}`, () => Promise.resolve());
    await use();
  }
}

/** No write comes between the restarts, so none can repair the files. */
export const restartedCluster: Scenario = {
  summary: 'every node is killed and restarted twice',
  run: (host) => restartTwice(host, host.nodes.join(), () => host.request(0, planRead('k0'))),
};

/** The load has restarted the leader once. If its saved log has grown then, the next position now leaves a gap. */
export const restartedLeader: Scenario = {
  summary: 'the leader is killed and restarted again before a new write',
  async run(host) {
    await host.withFault('kill n0', () => Promise.resolve());
    const write = await host.write(0, host.createKey());
    // A follower that is still behind could hide the growth of its own log in `restartedFollower`.
    await waitForWrite(host, write, { client: 1, node: host.follower, untilMs: write.endMs! + 3000 });
  },
};

/** A follower whose log has grown at a restart takes the last write for one that it has already. */
export const restartedFollower: Scenario = {
  summary: 'a follower is killed and restarted twice before a new write',
  async run(host) {
    const node = host.nodes[host.follower]!;
    const read = (): Promise<unknown> => host.request(1, planRead('k0', host.follower));
    await read();
    // The delay lets a read see what the follower has saved, before the leader sends it again.
    await host.withFault(`link n0:${node} --both --delay 500ms --add`, () => restartTwice(host, node, read));
    await host.write(0, host.createKey());
  },
};

/** All other values rise, so without this a node could take a value for its version. */
export const lowerValue: Scenario = {
  summary: 'a write replaces a value with a lower one',
  async run(host) {
    const [key, lower] = [host.createKey(), host.nextValue()];
    await host.write(0, key);
    // Timestamps may serve as versions, so the writes must not share a millisecond.
    await host.sleep(20);
    await host.request(0, planWrite(key, lower, 0));
    await host.request(0, planRead(key, 0));
  },
};

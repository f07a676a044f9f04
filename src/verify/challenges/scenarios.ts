/** The scenarios whose operations the usual demands judge. */
import { planRead, planWrite } from '../workloads/messages/keys.ts';
import type { Scenario, ScenarioHost } from './scenario.ts';

/**
 * The messages of 40 writes arrive in a random order within 6 s, so the follower has gaps for seconds. The newest key is
 * read first: once a node shows one key, it must show all that are read after it.
 */
export const shuffledWrites: Scenario = {
  summary: 'writes of 40 keys reach a follower in a random order',
  async run(host) {
    const { nodes, follower } = host;
    const keys = Array.from({ length: 40 }, () => host.createKey());
    const shuffle = `link n0:${nodes[follower]} --both --delay 3s --jitter 3s --reorder 100% --add`;
    await host.withFault(shuffle, async () => {
      for (const key of keys) {
        await host.write(0, key);
        // A leader that sends on a timer would otherwise put all writes into one message.
        await host.sleep(15);
      }
      for (const pauseMs of [0, 400, 800]) {
        await host.sleep(pauseMs);
        for (const key of keys.toReversed())
          if (host.hasTimedOut(await host.request(1, planRead(key, follower)))) break;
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

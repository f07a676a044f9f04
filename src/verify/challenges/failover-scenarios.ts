/**
 * Scripted tests of a user's node with leader election, on three nodes. Most take away the leader, and let the other
 * two acknowledge a write. Then they give the old leader a chance to undo that write: by a read, by its old messages,
 * or by an election.
 *
 * Nodes and clients are numbers: `host.write(0, key, [1, 2])` lets client 0 write a new value at n1 or n2.
 * `requireFresh` fails the run if a read misses a write. Its `Symptom` has the verdict, and the numbers of the hints to
 * show.
 */
import type { Operation } from '../history/operation.ts';
import { planRead, planWrite } from '../workloads/messages/keys.ts';
import { holdMessages } from './nemesis.ts';
import type { Scenario, ScenarioHost, Symptom } from './scenario.ts';
import { restart } from './scenarios.ts';

function describeSymptom(broken: string, ...hints: readonly number[]): Symptom {
  return { promise: 'linearizable', broken, hints: { failover: hints } };
}

const notPersisted = describeSymptom('A crash of the followers lost a write', 1, 6);
const earlyReply = describeSymptom('An isolated node acknowledged a write that the others do not have', 1);
const staleRead = describeSymptom('An isolated node served a stale read', 5);
const oldEpoch = describeSymptom('A write was lost after delayed messages of the previous leader arrived', 2);
const oldLog = describeSymptom('A write was lost after a node without it could start an election', 3);
const forgottenEpoch = describeSymptom('A write after a restart lost to a log from before the restart', 6);

/** Twice the longest backoff of a node that dials a peer again (`node/process/lane-sender.ts`). */
const reconnectMs = 1000;

interface Leadership {
  readonly leader: number;
  /** The other two nodes. */
  readonly others: readonly number[];
}

/**
 * Finds the likely leader: on slow links, it serves a read one round trip sooner than a node that forwards the read. A
 * wrong guess makes the scenario weaker, but fails no correct program.
 */
async function guessLeader(host: ScenarioHost, key: string, among = [0, 1, 2]): Promise<Leadership> {
  const all = host.nodes.join();
  const { node } = await host.read(0, key, among);
  const reads = await host.withFault(`link ${all}:${all} --delay 80ms --add`, () =>
    Promise.all(among.map((candidate) => host.request(candidate, planRead(key, candidate)))),
  );
  const [first] = reads.filter(({ outcome }) => outcome === 'ok').toSorted((a, b) => a.end - b.end);
  const leader = host.nodes.indexOf((first?.node ?? node)!);
  return { leader, others: [0, 1, 2].filter((other) => other !== leader) };
}

/** Gives a leader that is cut off a longer log than its successor will have. */
function writeAtLeader(host: ScenarioHost, leader: number): readonly Promise<Operation>[] {
  const key = host.createKey();
  const clients = [3, 4, 5, 6, 7, 8];
  return clients.map((client) => host.request(client, planWrite(key, host.nextValue(), leader)));
}

/** Writes a new key, and finds the leader. */
async function prepareKey(
  host: ScenarioHost,
): Promise<Leadership & { readonly key: string; readonly write: Operation }> {
  const key = host.createKey();
  const write = await host.write(0, key, [0, 1, 2]);
  return { key, write, ...(await guessLeader(host, key)) };
}

function formatNodes(nodes: readonly number[]): string {
  return nodes.map((node) => `n${node}`).join();
}

/** Both followers get the write during the search for the leader, so a mistake in the election cannot lose it. */
export const restartedFollowers: Scenario = {
  summary: 'the leader is killed, and the followers are restarted twice',
  async run(host) {
    const { key, write, leader, others } = await prepareKey(host);
    await host.beginFault(`kill n${leader}`);
    for (let i = 0; i < 2; i += 1) await restart(host, formatNodes(others));

    // Some leaders apply their log only at their first write. Without this write, that other bug would fail the read.
    await host.write(0, host.createKey(), others);
    host.requireFresh(notPersisted, write, await host.read(0, key, others));
  },
};

export const isolatedLeader: Scenario = {
  summary: 'an isolated leader gets writes and a read',
  async run(host) {
    const { key, leader, others } = await prepareKey(host);
    await host.beginFault(`isolate n${leader}`);
    const unreplicated = writeAtLeader(host, leader);
    const write = await host.write(0, key, others);
    const read = await host.request(1, planRead(key, leader));

    const acknowledged = (await Promise.all(unreplicated)).find(({ outcome }) => outcome === 'ok');
    if (acknowledged !== undefined)
      host.requireFresh(earlyReply, acknowledged, await host.read(0, acknowledged.key!, others));
    host.requireFresh(staleRead, write, read);

    // The restart keeps the node from returning as a leader. `delayedLeader` tests that case, and names another hint.
    await restart(host, `n${leader}`);
  },
};

export const delayedLeader: Scenario = {
  summary: 'the messages of a former leader arrive while the next leader is isolated',
  async run(host) {
    const { key, leader, others } = await prepareKey(host);
    const release = await host.beginFault(holdMessages(`n${leader}`, formatNodes(others)));
    const endCut = await host.beginFault(`cut ${formatNodes(others)}:n${leader}`);
    const unreplicated = writeAtLeader(host, leader);
    const write = await host.write(0, key, others);
    await Promise.all(unreplicated);

    const next = await guessLeader(host, key, [...others]);
    await host.beginFault(`isolate n${next.leader}`);
    await release();
    await host.sleep(300);

    // A restart makes the follower rebuild its values from what is left of its log.
    await restart(host, formatNodes(next.others));
    await endCut();
    host.requireFresh(oldEpoch, write, await host.read(0, key, next.others));
  },
};

/**
 * Starts a node so that it asks for votes first: while the voter is paused, its failed elections raise its epoch above
 * the voter's. The third node is killed, because two voters could elect one of them before they read the candidate's
 * requests.
 */
async function startCandidate(
  host: ScenarioHost,
  start: () => Promise<void>,
  voter: number,
  third: number,
): Promise<void> {
  const candidate = [0, 1, 2].find((node) => node !== voter && node !== third)!;
  await host.beginFault(`kill n${third}`);
  const resume = await host.beginFault(`pause n${voter}`);
  // The cut drops the last messages of the two, which would bring the candidate's log up to date.
  await host.withFault(`cut n${voter},n${third}:n${candidate}`, async () => {
    await start();
    await host.sleep(2000);
  });
  await resume();
}

/** All three logs end in the same epoch, so only their lengths show that the candidate lacks the write. */
export const laggingCandidate: Scenario = {
  summary: 'a follower that has missed the last write asks for votes first',
  async run(host) {
    // The scenario before has just restarted a node, whose log ends in an older epoch until the leader has reconnected
    // to it. No request can tell when that is, because a follower may reject all of them.
    await host.sleep(reconnectMs);

    const { key, leader, others } = await prepareKey(host);
    const start = await host.beginFault(`kill n${others[1]}`);
    const write = await host.write(0, key, [leader, others[0]!]);

    await startCandidate(host, start, others[0]!, leader);
    host.requireFresh(oldLog, write, await host.read(0, key, others));
  },
};

/**
 * The old leader returns with a long log that lacks the newest write, and asks for votes. With `restartsOthers`, a
 * program that forgets its epoch in a restart gives that write a lower epoch than the old leader's log has, and so
 * elects it.
 */
function electOldLeader(summary: string, symptom: Symptom, restartsOthers: boolean): Scenario {
  return {
    summary,
    async run(host) {
      // Failed elections raise the epoch, so that the first elections after a restart cannot reach it from 0.
      if (restartsOthers) await host.withFault('partition n0/n1/n2', () => host.sleep(3000));

      const { key, leader, others } = await prepareKey(host);
      const reconnect = await host.beginFault(`isolate n${leader}`);
      await Promise.all(writeAtLeader(host, leader));
      const start = await host.beginFault(`kill n${leader}`);
      await reconnect();
      if (restartsOthers) await restart(host, formatNodes(others));
      const write = await host.write(0, key, others);

      await startCandidate(host, start, others[0]!, others[1]!);
      host.requireFresh(symptom, write, await host.read(0, key, [leader, others[0]!]));
    },
  };
}

export const outdatedCandidate = electOldLeader(
  'a former leader with a long but outdated log asks for votes first',
  oldLog,
  false,
);
export const restartedVoters = electOldLeader(
  'a former leader asks for votes first, after a restart of the other two nodes',
  forgottenEpoch,
  true,
);

/**
 * Tests that a follower which delays a read for read-your-writes also replies to it, once the write has arrived.
 *
 * In each round, the messages to the follower are held back. Client 1 writes k1 at the leader, and then reads k1 at the
 * follower, where the read must wait. The messages are released, and an observer, client 2, sees the write at the
 * follower. If client 1 still gets no reply, the follower has dropped its read. Three such cases fail the run. Clients
 * 4 and 5 do the same with k4, so that two reads wait at once.
 */
import { formatDuration } from '../../lib/duration.ts';
import { unknown, violated, type Finding } from '../checkers/checker.ts';
import { quoteOperation } from '../checkers/words.ts';
import type { Operation } from '../history/operation.ts';
import { patientMs, planPatientRead, planRead } from '../workloads/messages/keys.ts';
import { quietMs } from '../workloads/messages/message-workload.ts';
import type { Demand } from './demand.ts';
import { holdBack } from './nemesis.ts';
import type { Scenario, ScenarioHost, Symptom } from './scenario.ts';
import { waitForWrite } from './scenarios.ts';

/** In `sessionKv`, both clients of a pair use this key, and the observer only reads. */
const pairs = [
  { writer: 1, observer: 2, key: 'k1' },
  { writer: 4, observer: 5, key: 'k4' },
] as const;
/** The pause after each write. It is longer than any delay of the challenge's network. */
const gapMs = 150;
/** A node may drop a read after the usual timeout of 1 s. So silence counts only if the write has arrived by this time. */
const arrivalMs = 750;
/** A verdict needs three dropped reads, or three replies to each writer. */
const rounds = { decisive: 3, max: 12 };

const missedOwnWrite: Symptom = {
  promise: 'read-your-writes',
  broken: 'A client missed its own write',
  hints: { 'read-your-writes': [2, 3] },
};

const noAnswer: Symptom = {
  promise: 'answers-reads',
  broken: 'A read that had to wait never got its answer',
  hints: { 'read-your-writes': [3] },
};

const blocked: Symptom = {
  ...noAnswer,
  broken: 'A follower stopped answering when a read had to wait',
};

export const waitingReads: Scenario = {
  summary: 'two reads reach a follower before the writes of their clients',
  async run(host) {
    // A follower that serves no read at all has another mistake.
    await host.read(2, 'k1', [host.follower]);

    const operations: Operation[] = [];
    for (let i = 0; i < rounds.max && judgeRounds(operations, host).verdict === 'unknown'; i += 1)
      operations.push(...(await playRound(host)));

    const finding = judgeRounds(operations, host);
    if (finding.verdict === 'violated')
      host.fail(noAnswer, finding.witness.why.join('; '), finding.witness.operations);
  },
};

/** The scenario has ended the run at a violation, but it may have left the promise undecided. */
export const answersReads: Demand = {
  name: noAnswer.promise,
  broken: noAnswer.broken,
  judge: (run) => judgeRounds(run.scripted, run),
};

async function playRound(host: ScenarioHost): Promise<readonly Operation[]> {
  const node = host.follower;
  // If each message leaves at its own time, two that are `gapMs` apart keep their order. So the second read must go on
  // waiting when the first write arrives.
  const fault = `${holdBack(host.nodes[node]!)} --reorder 100%`;
  const waiting = await host.withFault(fault, () => startWaitingReads(host));

  const results = await Promise.all(
    waiting.map(({ write, reply, observe }) =>
      Promise.all([Promise.resolve(write), reply, waitForWrite(host, write, observe)]),
    ),
  );
  for (const [write, read, observed] of results) {
    host.requireFresh(missedOwnWrite, write, read);
    if (!host.hasTimedOut(read) || !host.hasTimedOut(observed)) continue;

    // The observer got no reply either, so the waiting read may have blocked the whole node.
    const last = await waitForWrite(host, write, { client: 2, node, untilMs: observed.startMs! + quietMs });
    const why = `${last.node} was silent ${formatDuration(quietMs)} after a read that waited for ${quoteOperation(write)}`;
    if (host.hasTimedOut(last)) host.fail(blocked, why, [write, read, last]);
  }
  return results.flat();
}

/** Makes both writes first and both reads last, so that the reads use up little of `arrivalMs` during the fault. */
async function startWaitingReads(host: ScenarioHost) {
  const node = host.follower;
  const writes: Operation[] = [];
  for (const { writer, key } of pairs) {
    writes.push(await host.write(writer, key));
    await host.sleep(gapMs);
  }

  const started = pairs.map(async ({ writer, observer, key }, i) => {
    const reply = host.request(writer, planPatientRead(key, node));
    await Promise.race([reply, host.sleep(30)]);
    // After the round trip of a later request, the follower has the read.
    const { startMs } = await host.request(observer, planRead(key, node));
    return { write: writes[i]!, reply, observe: { client: observer, node, untilMs: startMs! + arrivalMs } };
  });
  return Promise.all(started);
}

function judgeRounds(operations: readonly Operation[], run: Pick<ScenarioHost, 'hasTimedOut'>): Finding {
  const dropped: (readonly Operation[])[] = [];
  const repliesByClient = new Map<Operation['session'], number>();
  for (const write of operations.filter(({ f, outcome }) => f === 'write' && outcome === 'ok')) {
    const laterReads = operations.filter(({ f, start }) => f === 'read' && start > write.end);
    const read = laterReads.find(({ session }) => session === write.session);
    const observed = laterReads.find(({ output }) => output === write.input);
    if (read === undefined) continue;

    const wasReplied = !run.hasTimedOut(read);
    repliesByClient.set(read.session, (repliesByClient.get(read.session) ?? 0) + (wasReplied ? 1 : 0));
    const arrivedInTime = observed !== undefined && observed.endMs! - read.startMs! <= arrivalMs;
    if (!wasReplied && arrivedInTime) dropped.push([write, read, observed]);
  }

  // The replies to one client say nothing about the reads of the other.
  const fewestReplies = repliesByClient.size === 0 ? 0 : Math.min(...repliesByClient.values());
  if (dropped.length < rounds.decisive)
    return fewestReplies < rounds.decisive
      ? unknown('the follower neither answered the waiting reads nor got their writes in time')
      : { verdict: 'valid', seen: fewestReplies };

  const [, droppedRead] = dropped[0]!;
  const { node, session } = droppedRead!;
  const why = `${node} got the write of ${session} and showed it to another client, but did not answer the read of ${session} within ${formatDuration(patientMs)}`;
  return violated(null, [why, `this happened ${dropped.length} times`], dropped[0]!);
}

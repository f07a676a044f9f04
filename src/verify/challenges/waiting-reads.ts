/** A read that waits for a write must get an answer when the write arrives. */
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
/** Longer than any delay of the challenge's network. */
const gapMs = 150;
/** A node may drop a read after the usual timeout of 1 s. So silence counts only if the write has arrived by this time. */
const arrivalMs = 750;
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

/** The second read must go on waiting when the first write arrives. The reads begin last, to save `arrivalMs`. */
async function playRound(host: ScenarioHost): Promise<readonly Operation[]> {
  const node = host.follower;
  // If each message leaves at its own time, two that are `gapMs` apart keep their order.
  const held = await host.withFault(`${holdBack(host.nodes[node]!)} --reorder 100%`, async () => {
    const writes: Operation[] = [];
    for (const { writer, key } of pairs) {
      writes.push(await host.write(writer, key));
      await host.sleep(gapMs);
    }
    const asked = pairs.map(async ({ writer, observer, key }, i) => {
      const answer = host.request(writer, planPatientRead(key, node));
      await Promise.race([answer, host.sleep(30)]);
      // After the round trip of a later request, the follower has the read.
      const { startMs } = await host.request(observer, planRead(key, node));
      return { write: writes[i]!, answer, watch: { client: observer, node, untilMs: startMs! + arrivalMs } };
    });
    return Promise.all(asked);
  });
  const triples = await Promise.all(
    held.map(({ write, answer, watch }) =>
      Promise.all([Promise.resolve(write), answer, waitForWrite(host, write, watch)]),
    ),
  );
  for (const [write, read, seen] of triples) {
    host.requireFresh(missedOwnWrite, write, read);
    if (!host.hasTimedOut(read) || !host.hasTimedOut(seen)) continue;
    const last = await waitForWrite(host, write, { client: 2, node, untilMs: seen.startMs! + quietMs });
    const why = `${last.node} was silent ${formatDuration(quietMs)} after a read that waited for ${quoteOperation(write)}`;
    if (host.hasTimedOut(last)) host.fail(blocked, why, [write, read, last]);
  }
  return triples.flat();
}

function judgeRounds(operations: readonly Operation[], run: Pick<ScenarioHost, 'hasTimedOut'>): Finding {
  const dropped: (readonly Operation[])[] = [];
  const answers = new Map<Operation['session'], number>();
  for (const write of operations.filter(({ f, outcome }) => f === 'write' && outcome === 'ok')) {
    const later = operations.filter(({ f, start }) => f === 'read' && start > write.end);
    const read = later.find(({ session }) => session === write.session);
    const seen = later.find(({ output }) => output === write.input);
    if (read === undefined) continue;
    answers.set(read.session, (answers.get(read.session) ?? 0) + Number(!run.hasTimedOut(read)));
    if (run.hasTimedOut(read) && seen !== undefined && seen.endMs! - read.startMs! <= arrivalMs)
      dropped.push([write, read, seen]);
  }
  // The answers to one client say nothing about the reads of the other.
  const answered = answers.size === 0 ? 0 : Math.min(...answers.values());
  if (dropped.length < rounds.decisive)
    return answered < rounds.decisive
      ? unknown('the follower neither answered the waiting reads nor got their writes in time')
      : { verdict: 'valid', seen: answered };
  const { node, session } = dropped[0]![1]!;
  const why = `${node} got the write of ${session} and showed it to another client, but did not answer the read of ${session} within ${formatDuration(patientMs)}`;
  return violated(null, [why, `this happened ${dropped.length} times`], dropped[0]!);
}

/** A read that waits for a write must get an answer when the write arrives. */
import { formatDuration } from '../../lib/duration.ts';
import { unknown, violated, type Finding } from '../checkers/checker.ts';
import type { Operation } from '../history/operation.ts';
import { patientMs, planPatientRead, planRead } from '../workloads/messages/keys.ts';
import type { Demand } from './demand.ts';
import { holdBack } from './nemesis.ts';
import type { Scenario, ScenarioHost } from './scenario.ts';

/** In `sessionKv`, both clients use this key, and the second only reads. */
const [writer, observer, key] = [1, 2, 'k1'];
/** A node may drop a read after the usual timeout of 1 s. So silence counts only if the write has arrived by this time. */
const arrivalMs = 750;
const rounds = { decisive: 3, max: 12 };

export const waitingReads: Scenario = {
  summary: 'a read reaches a follower before the write of its client',
  async run(host) {
    const operations: Operation[] = [];
    for (let i = 0; i < rounds.max && judgeRounds(operations, host).verdict === 'unknown'; i += 1)
      operations.push(...(await playRound(host)));
  },
};

export const answersReads: Demand = {
  name: 'answers-reads',
  broken: 'A read that had to wait never got its answer',
  judge: (run) => judgeRounds(run.scripted, run),
};

async function playRound(host: ScenarioHost): Promise<readonly Operation[]> {
  const read = planRead(key, host.follower);
  const { write, waiting } = await host.withFault(holdBack(host.nodes[host.follower]!), async () => {
    const written = await host.write(writer, key);
    const answer = host.request(writer, planPatientRead(key, host.follower));
    await Promise.race([answer, host.sleep(30)]);
    // After the round trip of a later request, the follower has the read.
    await host.request(observer, read);
    return { write: written, waiting: answer };
  });
  for (; ; await host.sleep(30)) {
    const seen = await host.request(observer, read);
    if (seen.output === write.input || seen.startMs! > write.endMs! + arrivalMs)
      return [write, await waiting, seen];
  }
}

function judgeRounds(operations: readonly Operation[], run: Pick<ScenarioHost, 'hasTimedOut'>): Finding {
  const dropped: (readonly Operation[])[] = [];
  let answered = 0;
  for (const write of operations.filter(({ f, outcome }) => f === 'write' && outcome === 'ok')) {
    const later = operations.filter(({ f, start }) => f === 'read' && start > write.end);
    const read = later.find(({ session }) => session === write.session);
    const seen = later.find(({ output }) => output === write.input);
    if (read === undefined) continue;
    if (!run.hasTimedOut(read)) answered += 1;
    else if (seen !== undefined && seen.endMs! - read.startMs! <= arrivalMs)
      dropped.push([write, read, seen]);
  }
  if (dropped.length < rounds.decisive)
    return answered < rounds.decisive
      ? unknown('the follower neither answered the waiting reads nor got their writes in time')
      : { verdict: 'valid', seen: answered };
  const { node, session } = dropped[0]![1]!;
  const why = `${node} got the write of ${session} and showed it to another client, but did not answer the read of ${session} within ${formatDuration(patientMs)}`;
  return violated(null, [why, `this happened ${dropped.length} times`], dropped[0]!);
}

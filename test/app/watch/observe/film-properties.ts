import type { Film, FilmState } from '../../../../src/app/watch/observe/motion/film.ts';
import type { Happening } from '../../../../src/app/watch/observe/motion/happenings.ts';
import type { Observation } from '../../../../src/app/watch/observe/observation.ts';
import { tellStory } from '../../../../src/app/watch/picture/story.ts';

const questions: Record<string, string> = { polled: 'poll', vote: 'ask-vote', fetched: 'fetch' };

/** What must hold for the film of any run. Returns a line for each violation. */
export function listFilmViolations(film: Film, now: Observation, before?: Observation) {
  const { happenings } = film;
  return happenings.flatMap((one, i) =>
    [
      ...checkOrder(one, happenings.slice(0, i), happenings.slice(i + 1)),
      ...checkNodes(one, film.stateAfter(i).seen),
      ...checkBoxes(film, i + 1),
      ...checkCopies(film.stateAfter(i + 1).seen, before),
      ...checkEffect(one, film.stateAfter(i), film.stateAfter(i + 1)),
      ...(i === happenings.length - 1 ? checkEnd(film.stateAfter(i + 1).seen, now) : []),
    ].map((text) => `${i + 1}/${happenings.length}: ${text}`),
  );
}

/** A cause can belong to an earlier step, but it must not come only after its effect. */
function* checkOrder(one: Happening, past: Happening[], future: Happening[]) {
  const isLate = (isCause: (other: Happening) => boolean) => !past.some(isCause) && future.some(isCause);
  const reaches = (name: string, to: string, from?: string) => (other: Happening) =>
    other.kind === 'arrive' &&
    other.message.class === name &&
    other.message.to === to &&
    other.message.from === (from ?? other.message.from);
  if (one.kind === 'change')
    for (const { subject, to } of one.changes)
      if (to === 'leader' && isLate(reaches('vote', subject))) yield `${subject} leads before its votes`;
  if (one.kind !== 'arrive') return;
  const { from, to, class: name, writes } = one.message;
  if (name in questions && isLate(reaches(questions[name]!, from, to))) yield `${name} precedes its question`;
  if (name === 'ask-vote' && isLate(reaches('polled', from))) yield 'a vote is requested before the pre-vote';
  if (name === 'poll' && isLate((other) => other.kind === 'timeout' && other.node === from))
    yield 'a pre-vote precedes its timeout';
  for (const { at, key } of writes)
    if (isLate((other) => other.kind === 'store' && other.write.at === at && other.write.key === key))
      yield `${at} arrives before it is stored`;
}

function* checkNodes(one: Happening, { snapshot }: Observation) {
  if (!('message' in one)) return;
  const { state } = snapshot.nodes.find(({ id }) => id === one.message.to) ?? {};
  if (one.kind === 'arrive' && state !== 'running') yield `a message reaches a node that is ${state}`;
  if (one.kind === 'leave' && state === 'killed' && one.message.arrivedMs === null)
    yield 'a message waits for a dead node';
}

function* checkBoxes(film: Film, done: number) {
  const { seen, logs: drawn } = film.stateAfter(done);
  if (!seen.kind.rules.hasCommonLog) return;
  const { nodes } = tellStory(seen, { ascii: false });
  const logs = nodes.flatMap(({ id, view }) =>
    drawn.get(id)?.isForked === false ? { id, length: drawn.get(id)!.length, behind: view.behind ?? 0 } : [],
  );
  for (const { id, length, behind } of logs)
    if (!logs.some((other) => other.length === length + behind)) yield `${id} is ${behind} behind no log`;
  for (const { id, state } of nodes)
    if (state.text === 'leader' && state.sign !== 'leader')
      yield `${id} is a leader with the sign of a follower`;
}

function* checkCopies({ keys, snapshot }: Observation, before: Observation | undefined) {
  for (const { key, copies } of before?.keys ?? []) {
    const shown = keys.find((one) => one.key === key)?.copies ?? copies;
    for (const { id, role } of snapshot.nodes)
      if (role !== null && id in copies && !(id in shown)) yield `${id} has no value for ${key}`;
  }
}

function* checkEffect(one: Happening, before: FilmState, after: FilmState) {
  if (one.kind === 'arrive' && one.isRejected === true) {
    const { to } = one.message;
    if (after.logs.get(to)!.length !== before.logs.get(to)!.length) yield `${to} stores what it rejects`;
  }
  if (one.kind !== 'rewind' || one.shard > 0) return;
  const [old, cut] = [before.logs.get(one.node)!, after.logs.get(one.node)!];
  if (!old.isForked || cut.isForked || old.length - cut.length !== one.oldEnd.index - one.newEnd.index)
    yield `the log of ${one.node} does not lose the entries that it deletes`;
}

function* checkEnd({ snapshot }: Observation, now: Observation) {
  const listIds = ({ faults }: typeof snapshot) =>
    faults
      .map(({ id }) => id)
      .toSorted()
      .join();
  if (listIds(snapshot) !== listIds(now.snapshot)) yield 'the film ends with other faults';
  for (const { id, role } of now.snapshot.nodes)
    if (role !== null && snapshot.nodes.find((one) => one.id === id)?.role !== role)
      yield `${id} ends in another role`;
}

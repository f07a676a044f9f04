import type { ConflictVersion } from '../../../../cluster/client/listed-conflict.ts';
import { beginSentence, count } from '../../../../lib/text.ts';
import { shortDuration } from '../../../../lib/duration.ts';
import { staleNames } from '../../../../verify/checkers/staleness/stale-reads.ts';
import { formatTimestamp } from '../../../text/conflict-text.ts';
import {
  findWritten,
  goesBack,
  hasVanished,
  isAcknowledgedWrite,
  listSources,
  listTexts,
} from '../../observe/anomalies.ts';
import { identifyCopy, listHomeCopies, type SeenOperation } from '../../observe/observation.ts';
import { safe } from '../../../text/line.ts';
import { sortByHarm } from '../../worst-news.ts';
import type { PictureStory } from '../story.ts';
import { describeErrorCode, showText, isRefusal } from '../words.ts';
import {
  describeFinding,
  nameNodes,
  nameSeenKey,
  nameSeenWrite,
  nameWho,
  quoteSeen,
  quoteWritten,
  type Remark,
} from './phrases.ts';

/** An event is no longer news after so many further commands. */
const recentCommands = 4;

function listRecent({ operations, news }: PictureStory): readonly SeenOperation[] {
  return operations.filter(({ load }) => load === null).slice(-Math.max(recentCommands, news.length));
}

/** The judge names the first write that a read has missed. The boxes show the last one. */
function findNewestConfirmed(read: SeenOperation, { operations }: PictureStory): SeenOperation | undefined {
  const got = listTexts(read.answer!.value);
  return operations.slice(operations.indexOf(read.stale!.missed)).findLast((one) => {
    const value = one.key === read.key && isAcknowledgedWrite(one) && !one.isLost ? findWritten(one) : null;
    return value != null && !got.includes(value) && one.answer!.endMs < read.startMs;
  });
}

/** True if a write has been lost since this read, as the new value of the node that answered shows. */
function isOvertaken({ key, answer }: SeenOperation, { keys, newLosses }: PictureStory): boolean {
  const copy = keys.find((one) => one.key === key)?.copies[answer!.node!];
  const got = listTexts(answer!.value);
  const hasMovedOn = copy !== undefined && identifyCopy(copy) !== identifyCopy({ values: got });
  return hasMovedOn && newLosses.some((one) => one.key === key && got.includes(findWritten(one)!));
}

export function tellStaleRead(story: PictureStory): Remark | null {
  const read = story.news.findLast(({ stale }) => stale !== undefined);
  if (read === undefined || isOvertaken(read, story)) return null;
  const { kind, before } = read.stale!;
  const missed = (kind === 'plain' ? findNewestConfirmed(read, story) : undefined) ?? read.stale!.missed;
  const [name, key, written] = [nameWho(read, story), nameSeenKey(read, story), quoteWritten(missed, story)];
  const got = `${quoteSeen(listTexts(read.answer!.value), story)} from ${nameNodes(read.answer!.replicas.length > 0 ? read.answer!.replicas : [read.answer!.node!])}`;
  const earlier = quoteSeen(listTexts(before?.answer?.value ?? null), story);
  const isDeletion = findWritten(missed) === null;
  const sentences = {
    own: `${name} ${isDeletion ? 'deleted' : `wrote ${written} to`} ${key}, and then read ${got}`,
    back: `${name} read ${earlier} for ${key}, and then ${got}`,
    order: `${name} sees ${earlier}, but not the earlier ${isDeletion ? `deletion of ${key}` : written}`,
    plain: `${name} got ${got} for ${key}, although ${isDeletion ? 'its deletion was' : `${nameSeenWrite(missed, story)} was already`} confirmed`,
  };
  const cause = kind === 'order' ? [missed, ...listSources(before!, story.operations).slice(0, 1)] : [missed];
  return {
    level: 'bad',
    text: `${beginSentence(staleNames[kind])}: ${sentences[kind]}.`,
    about: [read, ...(before === undefined ? [] : [before]), ...cause],
    key: read.key,
  };
}

export function tellRepair(story: PictureStory): Remark | null {
  const [repair] = story.repairs;
  if (repair === undefined) return null;
  const { node, reads } = repair;
  if (story.news.at(-1)?.stale !== undefined && !reads.includes(story.news.at(-1)!)) return null;
  if (reads.length === 0)
    return {
      level: 'good',
      text: `Repair: ${nameNodes(story.repairs.map((one) => one.node))} got writes that ${story.repairs.length === 1 ? 'it' : 'they'} had missed.`,
    };
  const keys = reads
    .slice(0, 3)
    .map((one) => nameSeenKey(one, story))
    .join(' and ');
  const left = story.keys.filter(({ odd }) => odd.includes(node)).map((one) => nameSeenKey(one, story));
  // The picture may not show every key, so only the supervisor's comparison can say that nothing is left.
  const rest =
    left.length > 0
      ? `gave it that write; it still differs in ${left.slice(0, 2).join(' and ')}`
      : story.snapshot.divergence.state === 'equal'
        ? 'brought it up to date'
        : 'gave it that write';
  return {
    level: 'good',
    text: `Read repair: ${node} had missed a write of ${keys}, and a read ${rest}.`,
    about: reads,
    key: reads[0]!.key,
  };
}

export function tellConflict(story: PictureStory): Remark | null {
  const recent = listRecent(story);
  const conflict = story.conflicts.find(
    ({ key, state }) => state !== 'replaced' && key === (recent.at(-1)?.key ?? key),
  );
  if (conflict === undefined) return null;
  const { key, versions, result, resolution, error } = conflict;
  const name = ({ user, node, value, edit }: ConflictVersion): string =>
    `${showText(user ?? node, 14, story)}'s ${edit !== null ? showText(edit, 24, story) : value === null ? 'deletion' : quoteSeen([value], story)}`;
  const about = story.operations.filter(
    (one) => one.key === key && versions.some(({ at }) => at === one.answer?.at),
  );
  const [loser, winner] = [
    versions.findLast(({ lost, value }) => lost && !result.includes(value!)),
    versions.findLast(({ lost }) => !lost),
  ];
  const head = `Conflict on ${nameSeenKey(conflict, story)}`;
  if (loser === undefined || winner === undefined) {
    const all = versions.length > 2 ? `${versions.length} writes` : versions.map(name).join(' and ');
    const end =
      error !== null
        ? `; ${showText(error, 80, story)}`
        : result.length > 1
          ? ' are kept side by side'
          : ` became ${quoteSeen(result, story)}`;
    return { level: error === null ? 'caution' : 'bad', text: `${head}: ${all}${end}.`, about, key };
  }
  const wasFirst = about.length > 1 && about.at(-1)!.answer?.at === loser.at;
  const stamp =
    loser.timestamp === null || winner.timestamp === null
      ? ''
      : `, which ${wasFirst ? 'was written earlier but ' : ''}${describeStamps(winner.timestamp, loser.timestamp)}`;
  return {
    level: 'bad',
    text: `${head}: ${name(loser)} lost to ${name(winner)}${stamp}; ${safe(resolution, story.ascii)}.`,
    about,
    key,
  };
}

/** A client has written the value of a lost write again. */
function isRewrite(later: SeenOperation, lost: SeenOperation): boolean {
  return (
    isAcknowledgedWrite(later) &&
    !later.isLost &&
    later.key === lost.key &&
    findWritten(later) === findWritten(lost)
  );
}

export function tellLostWrite(story: PictureStory): Remark | null {
  const asked = new Set(story.news.filter(({ f }) => f === 'read').map(({ key }) => key));
  const lost =
    story.operations.findLast(({ isLost, key }) => isLost && asked.has(key)) ??
    (story.hasBefore ? story.newLosses.at(-1) : undefined) ??
    listRecent(story).findLast(
      (one, i, all) => one.isLost && !all.slice(i + 1).some((later) => isRewrite(later, one)),
    );
  if (lost === undefined) return null;
  const others = story.operations.filter(({ isLost }) => isLost).length - 1;
  const text = `Lost write: ${lost.answer!.node} confirmed ${nameSeenWrite(lost, story)} for ${nameSeenKey(lost, story)}, but the cluster went on without it`;
  return {
    level: 'bad',
    text: `${text}${others > 0 ? ` and ${count(others, 'other write')}` : ''}.`,
    about: [lost],
    key: lost.key,
  };
}

export function tellFailure(story: PictureStory): Remark | null {
  // The command after an unknown outcome may have shown what became of it.
  const failed = story.news
    .slice(-2)
    .findLast(
      (one) => one.answer?.error != null && (one.answer.outcome === 'fail' || one === story.news.at(-1)),
    );
  if (failed === undefined) return null;
  const { f, answer } = failed;
  const what = `${nameWho(failed, story)}'s ${f === 'read' ? 'read' : 'write'} of ${nameSeenKey(failed, story)}${answer!.node === null ? '' : ` at ${answer!.node}`}`;
  const findings = story.shards[0]!.findings.filter(
    ({ node, level }) => level !== 'good' && (node ?? answer!.node) === answer!.node,
  );
  // This code alone does not say which replicas are missing.
  const finding = answer!.error === 'unavailable' ? sortByHarm(findings)[0] : undefined;
  const why = showText(
    finding ? describeFinding(finding, story) : describeErrorCode(answer!.error!, story.kind),
    120,
    story,
  );
  const text =
    answer!.outcome === 'info'
      ? `Unknown outcome: ${what} may or may not take effect`
      : `${isRefusal(failed) ? 'Refused' : 'Failed'}: ${what} did not happen`;
  return { level: 'caution', text: `${text} (${why}).`, about: [failed], key: failed.key };
}

/** A write without an acknowledgement makes no read stale, but readers can still see it come and go. */
export function tellUnsteadyRead(story: PictureStory): Remark | null {
  const last = story.news.at(-1);
  const [first, second] = story.operations.filter(({ key }) => key === last?.key).slice(-2);
  if (first === undefined || second === undefined || !goesBack(first, second, story.operations)) return null;
  const sources = listSources(first, story.operations);
  if (sources.some(isAcknowledgedWrite)) return null;
  const [newer, older] = [first, second].map(
    (one) => `${nameWho(one, story)} read ${quoteSeen(listTexts(one.answer!.value), story)}`,
  );
  return {
    level: 'bad',
    text: `A write comes and goes: ${newer}, and then ${older}, which is older.`,
    about: [second, first, ...sources],
    key: first.key,
  };
}

export function tellQuorumRead(story: PictureStory): Remark | null {
  const read = story.news.at(-1);
  const key = story.keys.find((one) => one.key === read?.key);
  if (read?.f !== 'read' || read.answer?.outcome !== 'ok' || key === undefined) return null;
  const values = listTexts(read.answer.value);
  const asked = listHomeCopies(key).filter(([id]) => read.answer!.replicas.includes(id));
  const having = asked
    .filter(([, copy]) => identifyCopy(copy) === identifyCopy({ values }))
    .map(([id]) => id);
  const lacking = asked.map(([id]) => id).filter((id) => !having.includes(id) && key.odd.includes(id));
  if (values.length === 0 || having.length === 0 || lacking.length === 0) return null;
  const text = `${nameNodes(lacking)} missed ${quoteSeen(values, story)}, but the read also asked ${nameNodes(having)}, and got it.`;
  return { level: 'good', text, about: [read], key: key.key };
}

/** The end of a clause about the winner of two writes, such as `has a timestamp 9.4s later`. */
function describeStamps(winnerMs: number, loserMs: number | undefined): string {
  if (loserMs === undefined) return `has the timestamp ${formatTimestamp(winnerMs)}`;
  const leadMs = winnerMs - loserMs;
  if (leadMs === 0) return 'has the same timestamp';
  const distance = Math.abs(leadMs) < 1 ? 'less than 1ms' : shortDuration(Math.abs(leadMs));
  return `has a timestamp ${distance} ${leadMs > 0 ? 'later' : 'earlier'}`;
}

/** Without a log or a list of conflicts, only the values show what became of a write. */
export function tellOverwrite(story: PictureStory): Remark | null {
  const last = listRecent(story).findLast(isAcknowledgedWrite);
  const key = story.keys.find((one) => one.key === last?.key);
  if (last === undefined || key?.odd.length !== 0 || story.kind.rules.locateKey === undefined) return null;
  const values = listHomeCopies(key)[0]?.[1].values ?? [];
  const tell = (text: string, gone: readonly SeenOperation[]): Remark => ({
    level: 'bad',
    text,
    gone,
    about: [last, ...gone],
    key: key.key,
  });
  if (hasVanished(last, story) && findWritten(last) === null)
    return tell(
      `Deleted, but back: ${nameSeenKey(key, story)} has ${quoteSeen(values, story)}, although its deletion was confirmed.`,
      [last],
    );
  const { timestamp } = listHomeCopies(key)[0]?.[1] ?? {};
  const stamp = timestamp === undefined ? '' : `, which ${describeStamps(timestamp, last.timestamp)}`;
  if (hasVanished(last, story))
    return tell(
      `Gone: ${nameSeenWrite(last, story)} for ${nameSeenKey(key, story)} was confirmed, but the nodes have ${quoteSeen(values, story)}${stamp}.`,
      [last],
    );
  const own = story.operations.filter((one) => one.key === key.key && one.startMs < last.startMs);
  const isUnread = (write: SeenOperation): boolean => {
    const value = findWritten(write);
    if (value == null || write.client === null || write.client === last.client || values.includes(value))
      return false;
    // Its author may have replaced it on purpose.
    return own
      .slice(own.indexOf(write) + 1)
      .every((one) =>
        one.client === write.client
          ? one.f === 'read'
          : !listTexts(one.answer?.value ?? null).includes(value),
      );
  };
  const writes = own.filter(isAcknowledgedWrite);
  const gone = writes.slice(writes.findLastIndex((one) => !isUnread(one)) + 1).slice(-2);
  if (last.client === null || values.length === 0 || gone.length === 0) return null;
  // The earlier of two writes had been replaced before the last one came.
  const [replaced, earlier] = gone.toReversed().map((one) => nameSeenWrite(one, story));
  return tell(
    `Overwritten: ${nameSeenWrite(last, story)} replaced ${replaced}, which ${nameWho(last, story)} had never read${earlier === undefined ? '' : `; ${earlier} is gone too`}.`,
    gone,
  );
}

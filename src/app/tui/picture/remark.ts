import type { ConflictVersion } from '../../../cluster/client/listed-conflict.ts';
import { shortDuration } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import { nodeList, type NodeId } from '../../../replication/node-id.ts';
import type { HealthFinding } from '../../../replication/observer.ts';
import { findWritten, hasVanished, isAcknowledgedWrite, listTexts } from '../../observe/anomalies.ts';
import { identifyCopy, listHomeCopies, type SeenOperation } from '../../observe/observation.ts';
import { safe } from '../line.ts';
import { findAuthor, type PictureStory } from './story.ts';
import { showText } from './words.ts';

/** The sentence below the picture. */
export interface Remark {
  readonly level: HealthFinding['level'];
  readonly text: string;
  /** The operations and the key that it names. The picture shows these first. */
  readonly about?: readonly SeenOperation[];
  readonly key?: string | null;
}

/** The first rule that finds something gives the sentence. */
const rules: readonly ((story: PictureStory) => Remark | null)[] = [
  tellSplitBrain,
  tellRepair,
  tellStaleRead,
  tellConflict,
  tellLostWrite,
  tellFailure,
  tellDivergence,
  (story) => tellFinding(story, 'bad'),
  tellOverwrite,
  tellHint,
  tellDifference,
  tellSiblings,
  (story) => tellFinding(story, 'caution'),
];

export function findRemark(story: PictureStory): Remark {
  for (const rule of rules) {
    const remark = rule(story);
    if (remark !== null) return remark;
  }
  const { snapshot, nodes, kind } = story;
  const { contents, difference, summary } = snapshot.health.shards[0]!;
  if (contents !== 'equal' || nodes.length === 1 || snapshot.phase !== 'ready')
    return {
      level: contents === 'equal' ? 'good' : 'caution',
      text: asSentence(difference || summary, story),
    };
  return {
    level: 'good',
    text: kind.rules.locateKey
      ? 'The homes of each key have the same data.'
      : 'All nodes have the same data.',
  };
}

/** An event is no longer news after so many further commands. */
const recentCommands = 4;

function listRecent({ operations, news }: PictureStory): readonly SeenOperation[] {
  return operations.filter(({ load }) => load === null).slice(-Math.max(recentCommands, news.length));
}

function tellSplitBrain(story: PictureStory): Remark | null {
  const leaders = story.nodes.filter(({ leads }) => leads).map(({ id }) => id);
  if (story.kind.face.leaderPer !== 'shard' || leaders.length < 2) return null;
  const head = `${leaders.length === 2 ? 'Two' : leaders.length} leaders`;
  const writes = story.operations.filter(
    (one) => one.load === null && isAcknowledgedWrite(one) && leaders.includes(one.answer!.node!),
  );
  for (const lost of writes.filter(({ isLost }) => isLost).toReversed()) {
    const other = writes.findLast(
      ({ key, answer, isLost }) => key === lost.key && !isLost && answer!.node !== lost.answer!.node,
    );
    if (other === undefined) continue;
    const about = [lost, other].toSorted((a, b) => a.startMs - b.startMs);
    const [first, second] = about.map(
      (one) => `${one.answer!.node} confirmed ${quoteWritten(one, story)} to ${who(one, story)}`,
    );
    return {
      level: 'bad',
      text: `${head}: for ${nameKey(lost, story)}, ${first}, and ${second}.`,
      about,
      key: lost.key,
    };
  }
  const more = tellStaleRead(story) ?? tellLostWrite(story) ?? tellFailure(story);
  const text =
    more === null ? `${head}: ${listNodes(leaders)} each believe that they lead.` : `${head}. ${more.text}`;
  return { ...more, level: 'bad', text };
}

function tellStaleRead(story: PictureStory): Remark | null {
  const read = story.news.findLast(({ missed }) => missed !== undefined);
  if (read === undefined) return null;
  const [write, key] = [read.missed!, nameKey(read, story)];
  const got = `${quote(listTexts(read.answer!.value), story)} from ${listNodes(read.answer!.replicas.length > 0 ? read.answer!.replicas : [read.answer!.node!])}`;
  const tell = (text: string, ...more: readonly SeenOperation[]): Remark => ({
    level: 'bad',
    text,
    about: [read, ...more, write],
    key: read.key,
  });
  const name = who(read, story);
  if (read.client !== null && read.client === write.client)
    return tell(`Stale read: ${name} wrote ${quoteWritten(write, story)} to ${key}, and then read ${got}.`);
  const earlier = story.operations.filter(
    ({ f, client, answer }) =>
      f === 'read' &&
      client !== null &&
      client === read.client &&
      answer?.outcome === 'ok' &&
      answer.endMs < read.startMs,
  );
  for (const seen of earlier.toReversed()) {
    const values = listTexts(seen.answer!.value);
    const author = findAuthor(story, seen.key!, values);
    if (author === write)
      return tell(`Back in time: ${name} read ${quote(values, story)} for ${key}, and then ${got}.`, seen);
    if (
      author !== undefined &&
      seen.key !== read.key &&
      author.startMs > write.answer!.endMs &&
      author.startMs < seen.startMs
    )
      return tell(
        `Wrong order: ${name} sees ${quote(values, story)}, but not ${quoteWritten(write, story)}, which was written before it.`,
        seen,
        write,
        author,
      );
  }
  return tell(
    `Stale read: ${name} got ${got} for ${key}, although ${nameWrite(write, story)} was already confirmed.`,
  );
}

function tellRepair(story: PictureStory): Remark | null {
  const [repair] = story.repairs;
  if (repair === undefined) return null;
  const { node, reads } = repair;
  if (story.news.at(-1)?.missed !== undefined && !reads.includes(story.news.at(-1)!)) return null;
  if (reads.length === 0)
    return {
      level: 'good',
      text: `Repair: ${node} got ${count(repair.count, 'version')} that it had missed.`,
    };
  const keys = reads
    .slice(0, 3)
    .map((one) => nameKey(one, story))
    .join(' and ');
  const left = story.keys.filter(({ odd }) => odd.includes(node)).map((one) => nameKey(one, story));
  const rest = left.length === 0 ? '' : `; it still differs in ${left.slice(0, 2).join(' and ')}`;
  return {
    level: 'good',
    text: `Read repair: ${node} had missed ${keys}, and a read brought it up to date${rest}.`,
    about: reads,
    key: reads[0]!.key,
  };
}

function tellConflict(story: PictureStory): Remark | null {
  const recent = listRecent(story);
  const conflict = story.conflicts.find(
    ({ key, state }) => state !== 'replaced' && key === (recent.at(-1)?.key ?? key),
  );
  if (conflict === undefined) return null;
  const { key, versions, result, resolution, error } = conflict;
  const name = ({ user, node, value, edit }: ConflictVersion): string =>
    `${showText(user ?? node, 14, story)}'s ${edit !== null ? showText(edit, 24, story) : value === null ? 'deletion' : quote([value], story)}`;
  const about = story.operations.filter(
    (one) => one.key === key && versions.some(({ at }) => at === one.answer?.at),
  );
  const [loser, winner] = [versions.findLast(({ lost }) => lost), versions.findLast(({ lost }) => !lost)];
  const head = `Conflict on ${nameKey(conflict, story)}`;
  if (loser === undefined || winner === undefined) {
    const all = versions.length > 2 ? `${versions.length} writes` : versions.map(name).join(' and ');
    const end =
      error !== null
        ? `; ${showText(error, 80, story)}`
        : result.length > 1
          ? ' are kept side by side'
          : ` became ${quote(result, story)}`;
    return { level: error === null ? 'caution' : 'bad', text: `${head}: ${all}${end}.`, about, key };
  }
  const lateMs = winner.time - loser.time;
  const wasFirst = about.length > 1 && about.at(-1)!.isLost === true;
  const stamp = wasFirst && lateMs > 0 ? `, written earlier but stamped ${shortDuration(lateMs)} later` : '';
  return {
    level: 'bad',
    text: `${head}: ${name(loser)} lost to ${name(winner)}${stamp}; ${safe(resolution, story.ascii)}.`,
    about,
    key,
  };
}

function tellLostWrite(story: PictureStory): Remark | null {
  const lost =
    listRecent(story).findLast(({ isLost }) => isLost) ??
    story.operations.findLast(
      ({ isLost, key }) => isLost && story.news.some((one) => one.f === 'read' && one.key === key),
    );
  if (lost === undefined) return null;
  const others = story.operations.filter(({ isLost }) => isLost).length - 1;
  const text = `Lost write: ${lost.answer!.node} confirmed ${nameWrite(lost, story)} for ${nameKey(lost, story)}, but the cluster went on without it`;
  return {
    level: 'bad',
    text: `${text}${others > 0 ? ', and without others' : ''}.`,
    about: [lost],
    key: lost.key,
  };
}

function tellFailure(story: PictureStory): Remark | null {
  const failed = story.news.findLast(({ answer }) => answer?.error != null);
  if (failed === undefined) return null;
  const { f, answer } = failed;
  const what = `${who(failed, story)}'s ${f === 'read' ? 'read' : 'write'} of ${nameKey(failed, story)}${answer!.node === null ? '' : ` at ${answer!.node}`}`;
  const why = showText(answer!.error!.replaceAll('-', ' '), 30, story);
  const text =
    answer!.outcome === 'info'
      ? `Unknown outcome: ${what} may or may not take effect`
      : `${f === 'read' ? 'Failed' : 'Refused'}: ${what} did not happen`;
  return { level: 'caution', text: `${text} (${why}).`, about: [failed], key: failed.key };
}

/** Without a log or a list of conflicts, only the values show what became of a write. */
function tellOverwrite(story: PictureStory): Remark | null {
  const last = listRecent(story).findLast(isAcknowledgedWrite);
  const key = story.keys.find((one) => one.key === last?.key);
  if (last === undefined || key === undefined || story.kind.rules.locateKey === undefined) return null;
  const values = listHomeCopies(key)[0]?.[1].values ?? [];
  if (hasVanished(last, story)) {
    const text = `Gone: ${nameWrite(last, story)} for ${nameKey(key, story)} was confirmed, but the nodes have ${quote(values, story)}.`;
    return key.odd.length > 0 ? null : { level: 'bad', text, about: [last], key: key.key };
  }
  const own = story.operations.filter((one) => one.key === key.key && one.startMs < last.startMs);
  const previous = own.findLast(isAcknowledgedWrite);
  const replaced = previous && findWritten(previous);
  if (replaced == null || last.client === null || [null, last.client].includes(previous!.client)) return null;
  const hadSeen = own.some(
    ({ client, answer }) => client === last.client && listTexts(answer?.value ?? null).includes(replaced),
  );
  if (hadSeen || values.length === 0 || key.odd.length > 0 || values.includes(replaced)) return null;
  const text = `Overwritten: ${nameWrite(last, story)} replaced ${nameWrite(previous!, story)}, which ${who(last, story)} had never read.`;
  return { level: 'bad', text, about: [last, previous!], key: key.key };
}

function tellHint({ nodes }: PictureStory): Remark | null {
  const holders = nodes.filter(({ sketch }) => Object.keys(sketch.hints ?? {}).length > 0);
  if (holders.length === 0) return null;
  const homes = [...new Set(holders.flatMap(({ sketch }) => Object.keys(sketch.hints!)))];
  const text = `Hints: writes that ${listNodes(homes)} missed wait at ${listNodes(holders.map(({ id }) => id))}.`;
  return { level: 'caution', text };
}

function tellDivergence(story: PictureStory): Remark | null {
  const difference = story.snapshot.divergence.state === 'diverged' ? tellDifference(story) : null;
  return difference && { ...difference, level: 'bad' };
}

function tellDifference(story: PictureStory): Remark | null {
  const key = story.keys.find(({ odd }) => odd.length > 0);
  if (key === undefined) return null;
  const groups = [...Map.groupBy(listHomeCopies(key), ([, copy]) => identifyCopy(copy)).values()];
  const shown = groups
    .slice(0, 2)
    .map((group) => ({ ids: group.map(([id]) => id), values: group[0]![1].values }));
  const about = shown.flatMap(({ values }) => findAuthor(story, key.key, values) ?? []);
  const [first, second] = shown.map(({ ids, values }) => {
    const author = findAuthor(story, key.key, values);
    return `${listNodes(ids)} ${ids.length === 1 ? 'has' : 'have'} ${author === undefined ? quote(values, story) : nameWrite(author, story)}`;
  });
  return {
    level: 'caution',
    text: `The nodes differ in ${nameKey(key, story)}: ${first}, but ${second}.`,
    about,
    key: key.key,
  };
}

function tellSiblings(story: PictureStory): Remark | null {
  const [key] = story.keys;
  const values = key === undefined ? [] : (listHomeCopies(key)[0]?.[1].values ?? []);
  if (key === undefined || values.length < 2) return null;
  const text = `Siblings: ${nameKey(key, story)} has ${quote(values, story)}, written without knowledge of each other.`;
  return {
    level: 'caution',
    text,
    about: values.flatMap((one) => findAuthor(story, key.key, [one]) ?? []),
    key: key.key,
  };
}

function tellFinding(story: PictureStory, level: Remark['level']): Remark | null {
  const finding = story.snapshot.health.shards[0]!.findings.find((one) => one.level === level);
  if (finding === undefined) return null;
  const [main = [], ...others] = story.wires.groups;
  if (level === 'caution' && others.length === 1) {
    const cut = others[0]!;
    return {
      level,
      text: `${listNodes(cut)} ${cut.length === 1 ? 'is' : 'are'} cut off from ${listNodes(main)}.`,
    };
  }
  return { level, text: asSentence(finding.text, story) };
}

/** The name of a node keeps its small letter. */
function asSentence(clause: string, { ascii }: PictureStory): string {
  return `${safe(clause, ascii).replace(/^[a-z](?!\d)/, (first) => first.toUpperCase())}.`;
}

function listNodes(ids: readonly NodeId[]): string {
  return ids.length <= 4 ? nodeList(ids) : count(ids.length, 'node');
}

function who({ client }: SeenOperation, story: PictureStory): string {
  return client === null ? 'a client' : showText(client, 14, story);
}

function nameKey({ key }: { readonly key: string | null }, story: PictureStory): string {
  return key === null ? 'several keys' : showText(key || '""', 24, story);
}

function quote(values: readonly string[], story: PictureStory): string {
  if (values.length === 0 || values.length > 3)
    return values.length === 0 ? 'nothing' : `${values.length} values`;
  return values.map((one) => `"${showText(one, 28, story)}"`).join(' and ');
}

function quoteWritten(write: SeenOperation, story: PictureStory): string {
  const value = findWritten(write);
  return value == null ? `a ${value === null ? 'deletion' : 'change'}` : quote([value], story);
}

/** `bob's "Final"`, or only the value if the client has no name. */
function nameWrite(write: SeenOperation, story: PictureStory): string {
  const written = quoteWritten(write, story);
  return write.client === null ? written : `${who(write, story)}'s ${written.replace(/^a /, '')}`;
}

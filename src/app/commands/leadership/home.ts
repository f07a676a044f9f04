import { randomUUID } from 'node:crypto';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { withCluster } from '../shared/with-cluster.ts';
import type { UnmetReason } from '../../../cluster/client/condition.ts';
import {
  hasTrouble,
  readHave,
  readRegionSettings,
  readRegionsWith,
  withRegions,
} from '../../../modes/multi-leader/client/view.ts';
import { waitFor } from '../../../cluster/client/wait-for.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { count, someOf } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { findHome, listHomesUnder, movingHome, parseHomes } from '../../../replication/multi-leader/homes.ts';
import { joinList } from '../../../replication/multi-leader/list-setting.ts';
import type { MultiLeaderSettings } from '../../../replication/multi-leader/settings.ts';
import {
  countLacking,
  joinClocks,
  type VersionVector,
} from '../../../replication/causality/version-vector.ts';
import { defineCommand, type Context, type DocumentResult, forCleanup } from '../../cli/command.ts';
import { withCompletion, flag, optional } from '../../cli/params.ts';
import { quoted } from '../../text/quoted.ts';
import { table } from '../../text/table.ts';
import { changeList } from '../shared/change-list.ts';
import { regionOrNodeWords, selectRegion } from '../shared/region-words.ts';
import { advise } from '../../../lib/advice.ts';
import { formatEventNumber } from '../../text/event-number.ts';
import { hasSetting } from '../../cli/abilities.ts';

export const homeCommand = defineCommand({
  name: 'home',
  needs: hasSetting('homes'),
  summary: "show or move the home region, which accepts a key's writes",
  notes: [
    "For multi-leader clusters with `avoid=home`. Only a key's home region accepts its writes, so they cannot conflict. replab's commands route each write there, and a Redis client gets an error with the home's address. Reads still go to the nearest node.",
    'A home applies to all keys that begin with KEY, and the longest matching prefix wins. Other keys are spread over the regions by their user, which is the part before the first slash, as in `alice/cart`.',
    'Without `--drain` the new home accepts writes immediately, and they conflict with writes that are still in flight from the old one. With `--drain`, writes wait until those have arrived. If that takes longer than --timeout, the home does not move. A drain cannot wait for a deposed leader that is down or paused: its last writes may still conflict when it returns.',
  ],
  args: {
    key: optional('KEY', 'a key or a prefix; omit it to list the assigned homes'),
    region: withCompletion(
      regionOrNodeWords,
      optional('REGION', 'the new home: a region, or one of its nodes'),
    ),
  },
  options: { drain: flag('block writes until the new home has caught up') },
  effectCheck: () => ['home'],
  goesOn:
    'A drain needs the leaders of both homes, and a path between them. If it does not finish, the home stays.',
  unwindMs: 6000,
  examples: [
    { run: 'replab home alice/cart', does: 'show the home of a key (multi-leader)' },
    { run: 'replab home alice/ n2 --drain', does: "move alice's keys without a conflict (multi-leader)" },
  ],
  run: (context, { args: { key, region }, options: { drain } }) =>
    withCluster(context, async (cluster): Promise<DocumentResult> => {
      const snapshot = await readRegionsWith(cluster, 'homes');
      const settings = readRegionSettings(snapshot);
      if (drain && region === null) throw usageError('home', '--drain needs a key and its new region.');
      const result =
        key === null || region === null
          ? showHomes(cluster.name, settings, key)
          : await moveHome(context, cluster, {
              key,
              settings,
              drain,
              to: selectRegion(region, snapshot, context).name,
            });
      return settings.usesHomes
        ? result
        : {
            ...result,
            note: () => 'avoid is off, so every leader still takes all writes',
            next: [advise('set', cluster.name, ['avoid=home'])],
          };
    }),
});

function showHomes(cluster: string, settings: MultiLeaderSettings, asked: string | null): DocumentResult {
  const homes = (asked === null ? [...settings.homes.keys()] : [asked]).map((key) => {
    const region = findHome(settings, key);
    return { key, region: region === movingHome ? null : region };
  });
  const json = { schema: 'replab.homes/1', cluster, homes };
  const rows = homes.map(({ key, region }) => [quoted(key), region ?? 'moving; name a region to end that']);
  return {
    kind: 'document',
    json,
    text: (style) =>
      rows.length === 0
        ? 'No homes are set. Keys are spread by the part before the first slash.'
        : table(['KEY', 'HOME'], rows, style),
  };
}

interface Move {
  readonly key: string;
  readonly to: string;
  readonly drain: boolean;
  /** From before the move. */
  readonly settings: MultiLeaderSettings;
}

async function moveHome(context: Context, cluster: ClusterConnection, move: Move): Promise<DocumentResult> {
  const { key, to, drain, settings } = move;
  if (parseHomes(`${key}:${to}`)?.has(key) !== true)
    throw usageError('home', 'The prefix of a home cannot contain a comma or a line break.');
  /** `holds`: false if another command has moved the home meanwhile. */
  const setHome = (home: string | undefined, holds: (items: readonly string[]) => boolean) =>
    changeList(
      cluster,
      'homes',
      (items) => {
        if (!holds(items)) return items;
        return [
          ...items.filter((item) => !parseHomes(item)!.has(key)),
          ...(home === undefined ? [] : [`${key}:${home}`]),
        ].toSorted();
      },
      forCleanup(context),
    );
  const from = findHome(settings, key);
  const isUnmoved = (items: readonly string[]): boolean =>
    findHome({ ...settings, homes: parseHomes(joinList(items))! }, key) === from;
  // Another command may end this drain and begin its own, so each drain has its own mark.
  const mark = `${movingHome}${randomUUID().slice(0, 8)}`;
  const isMarked = (items: readonly string[]): boolean => items.includes(`${key}:${mark}`);
  const overtaken = usageError(
    'home',
    'Another command is moving this home, has just moved it, or was killed during its drain. Without --drain, the home moves at once.',
  );
  let drainedMs: number | null = null;
  if (drain) {
    if (from === movingHome || !(await setHome(mark, isUnmoved)).changed) throw overtaken;
    try {
      drainedMs = await awaitDrain(context, cluster, move);
    } catch (error) {
      await setHome(settings.homes.get(key), isMarked);
      throw error;
    }
  }
  const answer = await setHome(to, (items) => !drain || isMarked(items));
  if (drain && !answer.changed) throw overtaken;
  const json = { schema: 'replab.home/1', cluster: cluster.name, ...answer, key, from, to, drainedMs };
  const moved = from === to || from === movingHome ? `is ${to}` : `moved from ${from} to ${to}`;
  const waited = drainedMs === null ? '' : `; writes waited ${formatDuration(drainedMs)}`;
  return {
    kind: 'document',
    json,
    text: (style) =>
      `the home of ${quoted(key)} ${moved}${waited}\n${formatEventNumber(answer.event, style)}`,
  };
}

/** Waits until the old homes have stopped taking the writes, and the new one has all that they had by then. */
async function awaitDrain(
  context: Context,
  cluster: ClusterConnection,
  { key, to, settings }: Move,
): Promise<number> {
  const olds = listHomesUnder(settings, key);
  const marks = new Map<string, VersionVector>();
  const findMissing = (snapshot: Snapshot): UnmetReason => {
    const leaders = new Map(
      withRegions(snapshot).regions.map(({ name, leader }) => [
        name,
        snapshot.nodes.find(({ id }) => id === leader),
      ]),
    );
    for (const region of [...olds, to].filter((one) => !marks.has(one))) {
      const leader = leaders.get(region);
      if (leader === undefined || hasTrouble(leader, 'old-settings')) return `no leader of ${region} answers`;
      // A replaced leader may have writes that its successor lacks, and take more of them until it has the new setting.
      const members = snapshot.nodes.filter(({ id }) => settings.regions.regionOf(id) === region);
      const unready = members.find((node) => hasTrouble(node, 'old-settings', 'salvaging'));
      if (unready !== undefined) return `${unready.id} may have more writes`;
      marks.set(region, members.map(readHave).reduce(joinClocks));
    }
    const target = leaders.get(to);
    if (target === undefined) return `no leader of ${to} answers`;
    const lacks = countLacking(readHave(target), [...marks.values()].reduce(joinClocks));
    return lacks === 0 ? null : `${target.id} lacks ${count(lacks, 'change')}`;
  };
  const report = (snapshot: Snapshot): UnmetReason => {
    const missing = findMissing(snapshot);
    if (missing !== null) context.progress(`draining ${someOf(olds)}: ${missing}`);
    return missing;
  };
  // The time limit of the command ends the wait.
  const options = { keepsShortPause: true, signal: context.signal };
  return (await waitFor(cluster.freshSnapshot, report, Infinity, options)).waitedMs;
}

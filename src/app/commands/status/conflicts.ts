import { withCluster } from '../shared/with-cluster.ts';
import type {
  ListedConflict,
  VersionConflicts,
  HaltConflicts,
} from '../../../cluster/client/listed-conflict.ts';
import { withRegions } from '../../../modes/multi-leader/client/view.ts';
import { wordOf } from '../../../cluster/control/errors/error-definition.ts';
import { count } from '../../../lib/text.ts';
import { type Snapshot, listNotes, listProbeErrors } from '../../../model/snapshot.ts';
import { maxConflictRecords } from '../../../replication/multi-leader/data/conflicts.ts';
import { conflictPolicies } from '../../../replication/multi-leader/data/policies.ts';
import { policyIn } from '../../../replication/multi-leader/settings.ts';
import { nodeList } from '../../../replication/node-id.ts';
import { defineCommand, type DocumentResult } from '../../cli/command.ts';
import {
  conflictPaints,
  describeWriter,
  describeWritten,
  formatDecidingTime,
  formatTimestamp,
} from '../../text/conflict-text.ts';
import { showRevisionConflicts } from './revision-conflicts.ts';
import { flag, integerOr, optional } from '../../cli/params.ts';
import { quoted } from '../../text/quoted.ts';
import { isBrief, type Style } from '../../../lib/style.ts';
import { table, type TableCell } from '../../text/table.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { advise } from '../../../lib/advice.ts';
import { hasSetting } from '../../cli/abilities.ts';

const policyWidth = Math.max(...Object.keys(conflictPolicies).map(({ length }) => length));

export const conflictsCommand = defineCommand({
  name: 'conflicts',
  needs: hasSetting('conflict'),
  summary: 'list write conflicts between leaders, and how each was resolved',
  notes: [
    `For multi-leader clusters. Two writes of a key conflict if neither leader had seen the other write; version vectors detect this, without clocks. A leader finds the conflict when the second write arrives, if it still has the first. So two writes are not listed if each was replaced or deleted before they met. \`up --conflict\` determines what reads return:\n${Object.entries(
      conflictPolicies,
    )
      .map(([name, { summary }]) => `  ${name.padEnd(policyWidth)}  ${summary}`)
      .join('\n')}`,
    'A node with a higher number has a higher priority. A region counts as its first node.',
    "A conflict is `resolved` while reads show one value, `open` while they show several, and `replaced` after a later write. A write is `lost` if the result lacks its value, so a losing write with the winner's value is `kept`. A conflict is `diverged` if the handler returned different results on different nodes. A `put` replaces all versions; under `record`, a `put --as USER` replaces only those that this user has read, and is rejected if there are increments that the user has not read. Under `lww-wall`, the list also has writes that lost to an earlier one. WRITTEN AT is the wall clock of the leader. Where a hybrid clock was ahead of it, TIMESTAMP has the deciding timestamps.",
    'With `custom=FILE`, the file is TypeScript or JavaScript without imports. Its function gets the versions, the oldest first, each with `value`, `node`, `region` and `time`, and returns a string:\n  export default (versions, key) => versions[0].value;',
    'The handler runs on each leader in a separate process, with no access to files, clock or random numbers, for at most 200 ms. These limits guard against mistakes; run only files that you trust. `console.log` prints nothing there, but this command shows the text of an error that it throws. If it fails, reads show all values. Each node reads the file when it starts, and then retries the failed keys.',
    `Each region retains its last ${maxConflictRecords} conflicts, and those whose versions still exist. Long values are truncated. \`replab help multi-leader\` has examples.`,
    'CouchDB keeps revisions, but no writer, no time and no list of past conflicts. There, the command shows the keys that have several values on a node, in key order. Other real engines keep no versions. There, the command shows the transactions at which nodes have halted, and the counters of the engine if it has any.',
  ],
  args: {
    key: optional('KEY', 'list only the conflicts of this key, with up to 500 characters of each value'),
  },
  options: {
    open: flag('list only unresolved (open or diverged) conflicts'),
    limit: integerOr('how many conflicts to show, newest first if the order is known', 0, 1_000_000, 20),
  },
  examples: [
    { run: 'replab conflicts', does: 'list the newest conflicts (multi-leader)' },
    {
      run: 'replab conflicts title --json',
      does: "show one key's conflicts in full (multi-leader)",
    },
  ],
  run: (context, { args: { key }, options }) =>
    withCluster(context, async (cluster) => {
      const seen = await cluster.freshSnapshot();
      const snapshot = withRegions(seen, 'list of conflicts', adviseOnCount(seen));
      const { engine, rules } = cluster.kind;
      const found = await rules.regional!.readConflicts(snapshot, {
        key,
        cluster,
        progress: context.progress,
      });
      if (found.kind === 'revisions') return showRevisionConflicts(found, snapshot, { key, ...options });
      return found.kind === 'versions'
        ? showVersions(found, snapshot, key, options)
        : showHalts(found, snapshot, engine.title, options);
    }),
});

/** A leaderless cluster that has lost writes to conflicts has only their count, and a new cluster would not show them. */
function adviseOnCount(snapshot: Snapshot): string | undefined {
  if (listNotes(snapshot).every(({ lostAtLeast }) => lostAtLeast === undefined)) return undefined;
  return `\`replab status -c ${snapshot.cluster}\` counts the writes that are lost to conflicts.`;
}

interface Shown {
  readonly open: boolean;
  readonly limit: number;
}

function showVersions(
  { conflicts: found, doubts }: VersionConflicts,
  snapshot: Snapshot,
  key: string | null,
  options: Shown,
): DocumentResult {
  const all = options.open ? found.filter(needsWrite) : found;
  const conflicts = all.slice(0, options.limit);
  const lost = new Set(all.flatMap(({ versions }) => versions.flatMap((one) => (one.lost ? [one.at] : []))))
    .size;
  const open = all.filter(needsWrite).length;
  const none = `no ${options.open ? 'open ' : ''}conflict found`;
  const json = {
    schema: 'replab.conflicts/1',
    cluster: snapshot.cluster,
    policy: policyIn(snapshot.options),
    total: all.length,
    open,
    lost,
    complete: doubts.length === 0,
    conflicts,
  };
  return {
    kind: 'document',
    json,
    ...adviseOn(all, snapshot.cluster, all.length === 0 && key === null && !options.open),
    text: (style) =>
      [
        [
          all.length === 0
            ? none
            : `${count(all.length, 'conflict')}: ${open} open, ${count(lost, 'write')} lost`,
          ...doubts.map((line) => style.caution(line)),
        ].join('\n'),
        ...conflicts.map((one) =>
          tabulateConflict(one, style, key === null ? quoted : (value) => JSON.stringify(value)),
        ),
        ...(all.length > conflicts.length
          ? [style.dim(`and ${all.length - conflicts.length} more; see --limit`)]
          : []),
      ].join('\n\n'),
  };
}

function adviseOn(
  conflicts: readonly ListedConflict[],
  cluster: string,
  hasNone: boolean,
): Pick<DocumentResult, 'note' | 'next'> {
  if (hasNone)
    return {
      note: () => 'for a conflict, cut two leaders apart, write one key at both, and heal',
      next: [advise('help', null, ['multi-leader'])],
    };
  const open = conflicts.filter(needsWrite);
  const next = open.slice(0, 1).map(({ key }) => advise('put', cluster, [wordOf(key), 'VALUE']));
  if (open.every(({ error }) => error === null)) return { next };
  return {
    note: () => 'correct the handler and restart all nodes, or replace the values by a write',
    next: [advise('restart', cluster, ['all']), ...next],
  };
}

function needsWrite({ state }: ListedConflict): boolean {
  return state === 'open' || state === 'diverged';
}

function tabulateConflict(
  { key, state, versions, result, resolution, error }: ListedConflict,
  style: Style,
  quote: typeof quoted,
): string {
  // A hybrid clock can be ahead of the wall clock, whose times then do not explain the outcome.
  const stamps = versions.map((one) => formatDecidingTime(one, versions));
  const hasStamps = versions.some(({ time }, i) => stamps[i] !== null && stamps[i] !== formatTimestamp(time));
  // The writer says what a learner needs of a position.
  const hasVersions = !isBrief(style);
  const titles = [
    ...(hasVersions ? ['  VERSION', 'WRITTEN BY'] : ['  WRITTEN BY']),
    'WRITTEN AT',
    ...(hasStamps ? ['TIMESTAMP'] : []),
    'OUTCOME',
    'VALUE',
  ];
  const rows = versions.map((one, i): readonly TableCell[] => [
    ...(hasVersions ? [`  ${one.at}`, describeWriter(one)] : [`  ${describeWriter(one)}`]),
    formatTimestamp(one.time),
    ...(hasStamps ? [stamps[i]!] : []),
    one.lost ? { text: 'lost', paint: 'bad' } : 'kept',
    describeWritten(one, quote),
  ]);
  return [
    `${style.bold(quoted(key))}  ${style[conflictPaints[state]](state)}: ${resolution}`,
    table(titles, rows, style),
    `  ${state === 'replaced' ? 'result before that write' : 'result'}: ${result.map((value) => quote(value)).join(', ') || 'deleted'}`,
    ...(error === null ? [] : [style.caution(`  ${escapeControls(error)}`)]),
  ].join('\n');
}

function showHalts(
  { halts, counted: counts }: HaltConflicts,
  { cluster, engine, nodes }: Snapshot,
  title: string,
  { open, limit }: Shown,
): DocumentResult {
  const counted = open ? [] : (counts ?? []);
  const silent = nodes.filter(({ role }) => role === null).map(({ id }) => id);
  const shown = halts.slice(0, limit);
  const blind = counts
    ? `${title} keeps no list of conflicts, and its counters also count some writes that were not concurrent; \`replab logs\` has the rows`
    : `${title} reports only the conflicts at which a node halts; a concurrent update overwrites the row in silence`;
  const json = {
    schema: 'replab.engine-conflicts/1',
    cluster,
    engine,
    open: halts.length,
    complete: false,
    halts: shown,
    counted: counts ? counted : null,
  };
  return {
    kind: 'document',
    json,
    text: (style) =>
      [
        [
          `${count(halts.length, 'open conflict')}${halts.length === 0 ? '' : ', at which nodes have halted'}`,
          ...shown.map(
            ({ node, from, reason }) => `  ${node}, from ${from}: ${style.bad(escapeControls(reason))}`,
          ),
          ...(silent.length > 0
            ? [style.caution(`${nodeList(silent)} did not answer, and may have more`)]
            : []),
          ...listProbeErrors(nodes),
        ].join('\n'),
        ...(counted.length === 0
          ? []
          : [
              table(
                ['NODE', 'KIND', 'COUNT'],
                counted.map((one) => [one.node, one.kind, String(one.count)]),
                style,
                [2],
              ),
            ]),
      ].join('\n\n'),
    note: () => blind,
    next: [...halts.slice(0, 1).map(({ node }) => advise('skip', cluster, [node])), advise('diff', cluster)],
  };
}

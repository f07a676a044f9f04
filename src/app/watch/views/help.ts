import { fold } from '../../../lib/fold.ts';
import { screenColumnsOf } from '../../text/replica-columns.ts';
import { listHiddenFindings } from '../headline.ts';
import { keyGroups } from '../keys/bindings.ts';
import { safe, type Line } from '../../text/line.ts';
import { findKeys } from '../replay/keys.ts';
import type { Scene } from '../scene.ts';
import { scrolled, type View } from '../view.ts';

/** The description of every key and column. The keys come from the table that also handles them. */
export const helpView: View = (scene, { columns, rows }) => {
  const { main, last } = findKeys(scene);
  const all = [...main, ...last];
  const groups = Object.entries(keyGroups).filter(([group]) => all.some((key) => key.group === group));
  const lines = groups.flatMap(([group, title]): Line[] => [
    [['bold', title]],
    ...all
      .filter((key) => key.group === group)
      .flatMap(({ keys: names, does }) => explained(names.map(keyLabel).join(' '), does, columns)),
    [],
  ]);
  const titles = columnWords(scene).flatMap(([title, means]) => explained(title, means, columns));
  const page: readonly Line[] = [
    ...listFindings(scene, columns),
    ...listGaps(scene, columns),
    ...lines,
    [['bold', 'The signs of the map']],
    ...listSigns(scene).flatMap(([sign, means]) => explained(sign, means, columns)),
    [],
    [['bold', 'The signs of the dashboard']],
    ...listDashboardSigns(scene).flatMap(([sign, means]) => explained(sign, means, columns)),
    [],
    ...explainMarks(scene, columns),
    [['bold', 'The columns']],
    ...titles,
  ];
  return scrolled(page, rows, scene.state.scroll);
};

function listFindings(scene: Scene, columns: number): readonly Line[] {
  const lines: Line[] = [];
  for (const { level, text } of listHiddenFindings(scene, columns))
    for (const line of fold(text, Math.max(columns, 30), 2)) lines.push([[level, line]]);
  return lines.length === 0
    ? []
    : [[['bold', 'Findings for which the first line has no room']], ...lines, []];
}

function listGaps({ replay, ascii }: Scene, columns: number): readonly Line[] {
  if (replay === undefined || replay.run.gaps.length === 0) return [];
  const lines = replay.run.gaps.flatMap((gap) => fold(safe(gap, ascii), Math.max(columns, 30), 2));
  return [[['bold', 'The recording is not complete']], ...lines.map((line): Line => [['caution', line]]), []];
}

function explainMarks({ kind, replay, glyphs }: Scene, columns: number): readonly Line[] {
  if (replay === undefined) return [];
  return [
    [['bold', 'The marks beside the position']],
    ...explained(glyphs.cut, 'a fault begins, or a node dies or freezes', columns),
    ...explained(glyphs.replica, 'a fault ends, or a frozen node continues', columns),
    ...explained(glyphs.differs, 'a node diverges', columns),
    ...explained(glyphs.paused, 'a node halts', columns),
    ...(kind.descriptor.leaderPer === 'shard' ? explained(glyphs.leader, 'a node is promoted', columns) : []),
    [],
  ];
}

function listSigns({ glyphs, kind }: Scene): readonly (readonly [sign: string, means: string])[] {
  const { differs, cut, entry, noEntry } = glyphs;
  return [
    [differs, 'the value differs from that of other nodes'],
    ['! STALE', 'a newer write was acknowledged before this read began'],
    [`${cut} LOST`, 'the write was acknowledged, but the cluster has not kept it'],
    kind.rules.locateKey === undefined
      ? [
          `log ${entry}${noEntry}${cut}`,
          'an entry that the node has, one that it lacks, and one that the leader lacks',
        ]
      : ['not a home', 'other nodes keep this key'],
    ...(kind.rules.locateKey === undefined
      ? []
      : [[`${cut} GONE`, 'an older value has won, or a client has replaced the write unread'] as const]),
    ['(value)', 'the last known value; the node may have another one by now'],
  ];
}

function listDashboardSigns({ glyphs, kind }: Scene): readonly (readonly [sign: string, means: string])[] {
  const { leaderPer, fields } = kind.descriptor;
  const lag: readonly [string, string] =
    fields.picture.lagUnit === undefined
      ? [
          `${glyphs.behind} missed`,
          'writes that the node lacks, until a hint, a read or a repair brings them',
        ]
      : [`${glyphs.behind} behind`, 'the node lacks writes, and gets them by waiting'];
  const ofMode: readonly [string, string] =
    leaderPer === 'shard'
      ? [`${glyphs.forked} FORKED`, 'its log has entries that the leader lacks, and it has to discard them']
      : [`${glyphs.conflict} conflict`, 'concurrent writes to one key'];
  const promotion = leaderPer === 'shard' ? `; ${glyphs.leader} a node is promoted` : '';
  const troubles = `${glyphs.differs} a node diverges; ${glyphs.paused} a node halts`;
  return [
    lag,
    ofMode,
    [
      `${glyphs.differs} DIVERGED`,
      'it has other data after the same writes; this stays until the data match again',
    ],
    ['= same', 'its data were compared, and were equal'],
    ['matches', 'its data were equal at that log position; it may lack later writes'],
    ['~12, 12+', 'an estimate, and a lower bound'],
    [
      'graphs',
      `${glyphs.zero} is 0, and a blank is not known; a lag has a colour where it was more than ordinary`,
    ],
    ['time axis', `${glyphs.cut} a fault begins; ${glyphs.replica} a fault ends${promotion}; ${troubles}`],
  ];
}

const linkMeans =
  'the link to the leader: ok; cut in: nothing arrives from there; cut out: nothing gets there; cut: both';

function columnWords({ kind, glyphs }: Scene): readonly (readonly [title: string, means: string])[] {
  const { descriptor } = kind;
  return [
    ...(descriptor.leaderPer === 'shard' ? [[glyphs.leader, 'the leader'] as const] : []),
    ...screenColumnsOf(descriptor).flatMap(({ title, means }) =>
      means === undefined ? [] : [[title.toLowerCase(), means] as const],
    ),
    ...(descriptor.leaderPer === 'shard' ? [['link', linkMeans] as const] : []),
    ['waiting', 'operations that wait for other nodes'],
    ['?', 'not known, because the node does not answer'],
  ];
}

/** A word and its meaning, folded to the width of the screen. */
function explained(word: string, means: string, columns: number): readonly Line[] {
  const indent = 15;
  const [first = '', ...more] = fold(means, Math.max(columns, 2 * indent), indent);
  return [[`  ${word}`.padEnd(indent) + first.trimStart()], ...more.map((line): Line => [line])];
}

/** The name of a key as on a keyboard. */
export function keyLabel(name: string): string {
  const known: Readonly<Record<string, string>> = {
    enter: 'Enter',
    esc: 'Esc',
    space: 'Space',
    tab: 'Tab',
    'shift-tab': 'Shift-Tab',
    up: 'Up',
    down: 'Down',
    left: 'Left',
    right: 'Right',
    pageup: 'PgUp',
    pagedown: 'PgDn',
    home: 'Home',
    end: 'End',
  };
  return known[name] ?? name.replace(/^ctrl-(.)$/, (_, key: string) => `^${key.toUpperCase()}`);
}

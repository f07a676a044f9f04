import type { EngineAndMode } from '../../../cluster/engines/engines.ts';
import { fold } from '../../../lib/fold.ts';
import { hasOneWriter } from '../../../cluster/client/modes.ts';
import { screenColumnsOf } from '../../commands/replica-columns.ts';
import type { Glyphs } from '../glyphs.ts';
import { keyGroups, keysFor, lastKeys } from '../keys.ts';
import type { Line } from '../line.ts';
import { scrolled, type View } from '../view.ts';

/** The description of every key and column. The keys come from the table that also handles them. */
export const helpView: View = (scene, { columns, rows }) => {
  const { mode } = scene.snapshot;
  const all = [...keysFor(mode), ...lastKeys];
  const lines = Object.entries(keyGroups).flatMap(([group, title]): Line[] => [
    [['bold', title]],
    ...all
      .filter((key) => key.group === group)
      .flatMap(({ keys: names, does }) => explained(names.map(keyLabel).join(' '), does, columns)),
    [],
  ]);
  const titles = columnWords(scene.snapshot, scene.glyphs).flatMap(([title, means]) =>
    explained(title, means, columns),
  );
  return scrolled([...lines, [['bold', 'The columns']], ...titles], rows, scene.state.scroll);
};

const linkMeans =
  'the link to the node that takes the writes: ok; cut in: nothing arrives from there; cut out: nothing gets there; cut: both';

function columnWords(
  cluster: EngineAndMode,
  { writer }: Glyphs,
): readonly (readonly [title: string, means: string])[] {
  return [
    ...(hasOneWriter(cluster.mode) ? [[writer, 'the node takes the writes'] as const] : []),
    ...screenColumnsOf(cluster).flatMap(({ title, means }) =>
      means === undefined ? [] : [[title.toLowerCase(), means] as const],
    ),
    ...(hasOneWriter(cluster.mode) ? [['link', linkMeans] as const] : []),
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

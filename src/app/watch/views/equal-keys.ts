import type { ClusterDiff, KeyValues } from '../../../cluster/client/diff-cluster.ts';
import { count, someOf } from '../../../lib/text.ts';
import { clip, fit, safe, widthOf, type Line } from '../../text/line.ts';
import type { Scene } from '../scene.ts';
import { passes } from '../selection.ts';
import { rule } from './rule.ts';

const maxKeyCells = 24;
/** Every frame formats these rows, so there are few. The filter finds the others. */
const maxRows = 100;

/** A value or its siblings, in at most `width` cells. */
export function formatSiblings(values: KeyValues, width: number, { ascii, glyphs }: Scene): string {
  if (values === null) return '(none)';
  // A value can have megabytes.
  const texts = [values].flat().map((one) => (one === '' ? '""' : one.slice(0, 32 * width)));
  return clip(safe(texts.join(' | '), ascii), width, glyphs.more);
}

/** A title, and a line for each key that does not differ and is not listed with its versions. */
export function listEqualKeys(diff: ClusterDiff, scene: Scene, columns: number): readonly Line[] {
  const { state, glyphs } = scene;
  const { nodes, placed, sample = [], reference } = diff;
  const compared = nodes.filter((node) => node.state !== 'unknown');
  const listed = new Set([...compared.flatMap(({ keys }) => keys), ...(placed ?? [])].map(({ key }) => key));
  const all = sample.filter(([key]) => !listed.has(key) && passes(state.filter, key));
  const unread = (reference?.keys ?? 0) - sample.length;
  if (all.length === 0 || compared.length === 0) return [];
  const shown = all.slice(0, maxRows);
  const names = shown.map(([key]) => formatSiblings(key, maxKeyCells, scene));
  const width = Math.max(...names.map(widthOf));
  const ids = someOf(compared.map(({ node }) => node));
  const where =
    placed !== undefined
      ? 'equal on the homes that answer'
      : `${compared.length > 1 ? 'equal ' : ''}on ${ids}`;
  const notes = [
    ...(all.length > shown.length ? [`and ${all.length - shown.length} more; / finds a key`] : []),
    ...(unread > 0 ? [`this list covers ${sample.length} of ${count(reference!.keys, 'key')}`] : []),
  ];
  return [
    [],
    rule(where, columns, glyphs),
    ...shown.map(([, values], i): Line => [
      ['bold', fit(names[i]!, width + 2, '')],
      ['caution', Array.isArray(values) ? `${count(values.length, 'sibling')}: ` : ''],
      formatSiblings(values, columns, scene),
    ]),
    ...notes.map((note): Line => [['dim', note]]),
  ];
}

/** The stores that `sink` fills stand as boxes below the nodes, in a step that has changed one of them. */
import { compareText, count } from '../../../lib/text.ts';
import { Canvas } from '../canvas.ts';
import { clipLine, fit, widthOf, type Line } from '../../text/line.ts';
import type { PictureStory } from './story.ts';
import { showText } from './words.ts';

const limits = { stores: 3, documents: 3 } as const;

/** The documents of the chosen keys come first, and stand alone if there are any. */
export function listStoreDocuments({ changedStores, keys }: PictureStory): readonly string[] {
  const names = [...new Set(changedStores.flatMap(({ documents }) => [...documents.keys()]))];
  const chosen = keys.filter(({ key, reason }) => reason === 'chosen' && names.includes(key));
  return chosen.length > 0 ? chosen.map(({ key }) => key) : names.toSorted(compareText);
}

export function countStoreRows(story: PictureStory): number {
  const { length } = listStoreDocuments(story);
  return length === 0 ? 0 : 2 + Math.min(limits.documents, length);
}

export function drawStores(story: PictureStory, columns: number, rows: number): readonly Line[] {
  const canvas = new Canvas(columns, rows);
  const { box, rule, more } = story.glyphs;
  const names = listStoreDocuments(story);
  const stores = story.changedStores.slice(0, rows < 3 ? 0 : limits.stores);
  const width = Math.max(8, Math.floor((columns + 1) / stores.length) - 3);
  const shown = names.slice(0, rows - 2).map((name) => showText(name, width >> 1, story));
  const nameWidth = Math.max(...shown.map((name) => widthOf(name)));
  for (const [i, { name, documents }] of stores.entries()) {
    const [x, edge] = [1 + i * (width + 3), rule.repeat(width - 2)];
    const hidden = documents.size - names.slice(0, rows - 2).filter((one) => documents.has(one)).length;
    const title: Line = [
      ['bold', ` store ${showText(name, 20, story)} `],
      ['dim', hidden > 0 ? `(${count(hidden, 'more document')}) ` : ''],
    ];
    canvas.write(x, 0, [['dim', box.topLeft + edge + box.topRight]]);
    canvas.write(x + 1, 0, clipLine(title, width - 2, more));
    for (const [down, label] of shown.entries()) {
      const text = documents.get(names[down]!);
      const line: Line = [
        ['dim', `${fit(label, nameWidth, more)}  `],
        text === undefined ? ['dim', 'nothing'] : showText(text, width, story),
      ];
      for (const at of [x, x + width - 1]) canvas.write(at, down + 1, [['dim', box.vertical]]);
      canvas.write(x + 2, down + 1, clipLine(line, width - 4, more));
    }
    canvas.write(x, rows - 1, [['dim', box.bottomLeft + edge + box.bottomRight]]);
  }
  return canvas.lines();
}

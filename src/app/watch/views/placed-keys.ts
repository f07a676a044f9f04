import type { PlacedKey } from '../../../cluster/client/diff-cluster.ts';
import { someOf } from '../../../lib/text.ts';
import { nameVersion } from '../../../replication/requests/request.ts';
import { safe, type Line, type Span, widthOf } from '../../text/line.ts';
import type { Scene } from '../scene.ts';
import { tableLines, type Column } from '../table.ts';

/** One version of a key. The key and the nodes are empty if they are the same as in the row above. */
interface Row {
  readonly key: string;
  readonly nodes: Span;
  readonly at: string;
  readonly value: Span;
}

const maxKeyCells = 24;

/** A table with a line for each version of each key, and the nodes that have it. */
export function placedLines(keys: readonly PlacedKey[], { ascii, glyphs }: Scene): readonly Line[] {
  const text = (value: string): string => safe(value === '' ? '""' : value, ascii);
  const rows = keys.flatMap(({ key, holdings }) =>
    holdings.flatMap(({ nodes, isBehind, versions }, i): readonly Row[] => {
      const first = {
        key: i === 0 ? text(key) : '',
        nodes: isBehind ? (['caution', `${someOf(nodes)} (behind)`] as const) : someOf(nodes),
      };
      if (versions.length === 0) return [{ ...first, at: '-', value: ['dim', '(none)'] }];
      return versions.map((version, j) => ({
        ...(j === 0 ? first : { key: '', nodes: '' }),
        at: text(nameVersion(version)),
        value: version.value === null ? ['dim', '(deleted)'] : text(version.value),
      }));
    }),
  );
  const widest = Math.max(...rows.map(({ key }) => widthOf(key)));
  const columns: readonly Column<Row>[] = [
    { title: 'key', width: Math.min(maxKeyCells, Math.max(3, widest)), cell: ({ key }) => ['bold', key] },
    { title: 'on', cell: ({ nodes }) => nodes },
    { title: 'version', cell: ({ at }) => ['dim', at] },
    { title: 'value', cell: ({ value }) => value },
  ];
  return tableLines(columns, rows, glyphs.more);
}

import { resultAs } from '../../../cluster/client/node-connection.ts';
import { compareNodes } from '../../../replication/node-id.ts';
import { formatPosition } from '../../../replication/position.ts';
import { positionView } from '../../../replication/position-view.ts';
import type { Session, SessionReadOptions } from '../../../cluster/client/session/contract.ts';
import type { DocumentResult } from '../command.ts';
import { quoted } from '../shared/quoted.ts';
import { table, type TableCell } from '../shared/table.ts';

/** `get --all`: shows the versions of a key that each replica has. */
export async function showVersions(
  session: Session,
  key: string,
  options: SessionReadOptions,
): Promise<DocumentResult> {
  const answered = await session.read({ kind: 'versions', key }, options);
  const replicas = resultAs('replicas', answered).replicas.toSorted((a, b) => compareNodes(a.node, b.node));
  const rows = replicas.flatMap(({ node, versions }): readonly (readonly TableCell[])[] => {
    if (versions === null) return [[node, '?', { text: 'no answer', paint: 'caution' }]];
    if (versions.length === 0) return [[node, '-', { text: 'none', paint: 'dim' }]];
    return versions.map(({ at, value }) => [
      node,
      formatPosition(at),
      value === null ? { text: 'deleted', paint: 'dim' } : quoted(value),
    ]);
  });
  const silent = replicas.find(({ versions }) => versions === null);
  const seen = answered.context?.split('/')[1] ?? '-';
  const vector = seen === '-' ? '' : `; together they have seen the writes up to ${seen}`;
  const json = {
    schema: 'replab.versions/1',
    key,
    node: answered.node,
    replicas: replicas.map(({ node, versions }) => ({
      node,
      versions: versions?.map(({ at, value }) => ({ at: positionView(at), value })) ?? null,
    })),
  };
  return {
    kind: 'document',
    json,
    text: (style) => table(['NODE', 'VERSION', 'VALUE'], rows, style),
    note: () =>
      `${answered.node} asked the replicas${vector}${silent === undefined ? '' : `; if ${silent.node} runs behind a fault, --at ${silent.node} asks from the other side`}`,
  };
}

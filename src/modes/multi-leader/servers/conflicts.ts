import type { MeshSnapshot } from './view.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { findRealEngine } from '../../../engines/engines.ts';
import { count } from '../../../lib/text.ts';
import { listProbeErrors } from '../../../model/snapshot.ts';
import { nodeList } from '../../../replication/node-id.ts';
import type { DocumentResult } from '../../../app/commands/command.ts';
import { table } from '../../../app/commands/shared/table.ts';
import { escapeControls } from '../../../lib/controls.ts';

/** A real engine keeps no versions, so this shows only its halts and its own counters. */
export function showEngineConflicts(
  { cluster, engine, nodes }: MeshSnapshot,
  { key, open, limit }: { readonly key: string | null; readonly open: boolean; readonly limit: number },
): DocumentResult {
  const { title } = findRealEngine(engine)!;
  if (key !== null)
    throw new ReplabError('unsupported', {
      cluster,
      detail: `${title} does not list conflicts by key`,
      advice: `Compare the values of the nodes: \`replab diff -c ${cluster}\`.`,
    });
  const halts = nodes.flatMap(({ id, sources }) =>
    (sources ?? []).flatMap(({ node, halt }) =>
      halt === null ? [] : [{ node: id, from: node, reason: halt }],
    ),
  );
  const counts = nodes.some(({ conflictKinds }) => conflictKinds !== null);
  const counted = (open ? [] : nodes).flatMap(({ id, conflictKinds }) =>
    Object.entries(conflictKinds ?? {}).map(([kind, number]) => ({ node: id, kind, count: number })),
  );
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
    next: [
      ...halts.slice(0, 1).map(({ node }) => `replab skip -c ${cluster} ${node}`),
      `replab diff -c ${cluster}`,
    ],
  };
}

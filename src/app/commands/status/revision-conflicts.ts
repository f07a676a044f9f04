import type { RevisionConflict, RevisionConflicts } from '../../../cluster/client/listed-conflict.ts';
import { wordOf } from '../../../cluster/control/errors/error-definition.ts';
import { advise } from '../../../lib/advice.ts';
import { escapeControls } from '../../../lib/controls.ts';
import type { Style } from '../../../lib/style.ts';
import { count } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { nodeList } from '../../../replication/node-id.ts';
import type { DocumentResult } from '../../cli/command.ts';
import { quoted } from '../../text/quoted.ts';
import { table } from '../../text/table.ts';

/** The result of `conflicts` for servers that keep revisions. They record no writer and no time. */
export function showRevisionConflicts(
  { conflicts: all, doubts }: RevisionConflicts,
  { cluster, engine }: Snapshot,
  { key, limit }: { readonly key: string | null; readonly limit: number },
): DocumentResult {
  const keys = [...new Set(all.map((one) => one.key))];
  const shown = new Set(keys.slice(0, limit));
  const conflicts = all.filter((one) => shown.has(one.key));
  const total = keys.length;
  const quote = key === null ? quoted : (value: string): string => JSON.stringify(value.slice(0, 500));
  const json = {
    schema: 'replab.revision-conflicts/1',
    cluster,
    engine,
    total,
    open: total,
    complete: doubts.length === 0,
    conflicts,
  };
  return {
    kind: 'document',
    json,
    text: (style) =>
      [
        [
          total === 0 ? 'no open conflict found' : count(total, 'open conflict'),
          ...doubts.map((line) => style.caution(line)),
        ].join('\n'),
        ...conflicts.map((one) => tabulateRevisions(one, style, quote)),
        ...(total > limit ? [style.dim(`and ${total - limit} more; see --limit`)] : []),
      ].join('\n\n'),
    note: () =>
      total === 0
        ? 'only keys with several values count: not resolved ones, and not a write that has beaten a deletion'
        : 'a plain read of another client gets only the winner: the revision with the higher number, then the higher hash, whichever was written last',
    next: keys.slice(0, 1).map((first) => advise('put', cluster, [wordOf(first), 'VALUE'])),
  };
}

function tabulateRevisions(
  { key, versions, seenBy }: RevisionConflict,
  style: Style,
  quote: (value: string) => string,
): string {
  const rows = versions.map(({ revision, value, wins }) => [
    `  ${escapeControls(revision)}`,
    wins ? 'wins' : 'kept',
    quote(value),
  ]);
  const head = `${style.bold(quoted(key))}  ${style.caution('open')} at ${nodeList(seenBy)}`;
  return `${head}\n${table(['  REVISION', 'OUTCOME', 'VALUE'], rows, style)}`;
}

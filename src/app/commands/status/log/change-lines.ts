import type { ClusterConnection } from '../../../../cluster/client/cluster-connection.ts';
import { streamChanges } from '../../../../modes/single-leader/client/change-stream.ts';
import { ReplabError } from '../../../../cluster/control/errors/errors.ts';
import { count } from '../../../../lib/text.ts';
import type { NodeId } from '../../../../replication/node-id.ts';
import { formatPosition } from '../../../../replication/log/position.ts';
import type { StreamItem } from '../../../cli/command.ts';
import { cursorFormat, formatCursor, type Cursor } from './cursor.ts';
import { escapeControls } from '../../../../lib/controls.ts';

export interface AskedChanges {
  readonly node: NodeId | null;
  readonly shard: number;
  readonly after: Cursor | null;
  readonly limit: number | null;
  readonly follow: boolean;
  readonly signal: AbortSignal;
}

/** One line of JSON for each change, also without `--json`. */
export async function* listChanges(
  cluster: ClusterConnection,
  asked: AskedChanges,
): AsyncGenerator<StreamItem> {
  const { shard, after } = asked;
  let done = after?.done ?? 0;
  let left = asked.limit ?? Infinity;
  const source = { ...asked, after: after?.at ?? 0, chain: after?.chain ?? null, repeatsFirst: done > 0 };
  for await (const { at, chain, wall, changes } of streamChanges(cluster, source)) {
    if (done > changes.length) {
      const message = `The cursor is after change ${done}, but ${formatPosition(at)} has ${count(changes.length, 'change')}.`;
      throw new ReplabError('usage', { message });
    }
    for (let number = done + 1; number <= changes.length; number += 1) {
      const last = number === changes.length;
      const json = {
        schema: 'replab.change/1',
        // The change comes first, because people read these lines too.
        ...changes[number - 1],
        // Only `sink` needs them.
        rowids: undefined,
        // The last cursor names no change, so that it stays valid when the node trims this entry.
        cursor: formatCursor({
          shard: cluster.spec.shards > 1 ? shard : null,
          at,
          chain,
          done: last ? null : number,
        }),
        cursorFormat,
        shard,
        at: formatPosition(at),
        time: new Date(wall).toISOString(),
        number,
        last,
      };
      yield { json, text: () => escapeControls(JSON.stringify(json)) };
      if ((left -= 1) === 0) return;
    }
    done = 0;
  }
}

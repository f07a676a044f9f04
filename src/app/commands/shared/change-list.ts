import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { joinList, splitList } from '../../../replication/multi-leader/list-setting.ts';
import type { Context } from '../../cli/command.ts';

/** Changes a setting that is a list. If another command has changed it meanwhile, this begins again from that value. */
export async function changeList(
  cluster: ClusterConnection,
  name: 'offline' | 'homes',
  change: (items: readonly string[]) => readonly string[],
  { signal }: Pick<Context, 'signal'>,
): Promise<{ readonly changed: boolean; readonly event: number }> {
  for (;;) {
    const { options, events } = await cluster.request('snapshot', { fresh: false }, { signal });
    const before = options[name]!;
    const after = joinList(change(splitList(before)));
    if (after === before) return { changed: false, event: events };
    const { changed, event } = await cluster.request(
      'set',
      { settings: { [name]: after }, expected: { [name]: before } },
      { signal },
    );
    if (changed) return { changed, event };
  }
}

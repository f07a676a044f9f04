import { historyValue } from '../../../../cluster/client/manual-history.ts';
import { resultAs } from '../../../../cluster/client/speech.ts';
import { exitCodes } from '../../../../cluster/control/exit-codes.ts';
import { count } from '../../../../lib/text.ts';
import type { LostChange, LostReport } from '../../../../model/lost-report.ts';
import { formatPlace } from '../../../../replication/token.ts';
import type { CommandResult, Context } from '../../command.ts';
import { withUser, type User } from '../../key-value.ts';
import { quoted } from '../../quoted.ts';
import { isRestorable, restoringUser } from './later-writes.ts';

/** The effect of consecutive lost writes on one key. */
type NetChange = LostChange & { readonly key: string };

const restorer = {
  as: restoringUser,
  guarantee: null,
  token: null,
  wait: 0,
  region: null,
  'show-epoch': false,
};

/** Writes the kept writes back. Each key gets a compare-and-set, because a client may write it after the log was read. */
export function restoreKept(context: Context, { writes, unlisted }: LostReport): Promise<CommandResult> {
  const kept = writes.filter(({ state }) => state === 'kept');
  const changes = sumUpChanges(kept);
  const open = changes.filter(({ since }) => since !== 'restored');
  return withUser(context, restorer, async (user) => {
    const conflicts: Pick<NetChange, 'key' | 'was' | 'value'>[] = [];
    let byValue = 0;
    for (const [i, change] of open.entries()) {
      context.progress(`writing back key ${i + 1} of ${open.length}`);
      const { key, was, value, since } = change;
      const isBack = isRestorable(change) && (await swapBack(user, change, context.timeoutMs)).swapped;
      if (!isBack) conflicts.push({ key, was, value });
      else if (since === null) byValue += 1;
    }
    const notKept = unlisted.reduce((sum, run) => sum + run.count, writes.length - kept.length);
    const skipped = conflicts.length;
    const [restored, unchanged] = [open.length - skipped, changes.length - open.length];
    const lines = [
      `wrote back ${count(restored, 'key')}${unchanged === 0 ? '' : `; an earlier run wrote back ${unchanged}`}`,
      ...(byValue === 0
        ? []
        : [
            `the log is trimmed, so for ${count(byValue, 'key')} replab could only check that the value was the same as before the lost write`,
          ]),
      ...conflicts.map(
        ({ key, value }) =>
          `skipped ${quoted(key)}, which has a newer write; the lost ${value === null ? 'write deleted it' : `value was ${quoted(value)}`}`,
      ),
      ...(notKept === 0
        ? []
        : [
            `skipped ${count(notKept, 'write')} that no node has kept; a node keeps its writes if it rejoins under rejoin=keep`,
          ]),
    ];
    return {
      kind: 'document',
      json: {
        schema: 'replab.lost-restore/1',
        cluster: user.cluster.name,
        restored,
        byValue,
        unchanged,
        skipped,
        conflicts,
        notKept,
      },
      exit: skipped + notKept === 0 ? exitCodes.ok : exitCodes.violated,
      text: () => lines.join('\n'),
    };
  });
}

/** If a key has lost writes in several failovers, the newest run of them counts. */
function sumUpChanges(writes: readonly LostChange[]): readonly NetChange[] {
  const changes = new Map<string, NetChange>();
  for (const write of writes) {
    const key = write.key!;
    const before = changes.get(key);
    const continuesRun = before?.value === write.was && before.since === write.since;
    changes.set(key, { ...write, key, was: continuesRun ? before.was : write.was });
  }
  return [...changes.values()];
}

async function swapBack({ session, history }: User, { key, was, value }: NetChange, withinMs: number) {
  const values = [historyValue(was), historyValue(value)];
  const answered = await history.record(
    { f: 'cas', key, value: values },
    () => session.write({ kind: 'cas', key, expected: was, value }, { at: null, withinMs }),
    (done) => ({
      type: resultAs('cas', done).swapped ? 'ok' : 'fail',
      value: values,
      node: done.node,
      at: formatPlace(done.shard, done.at),
    }),
  );
  return resultAs('cas', answered);
}

import { historyValue } from '../../../../cluster/client/manual-history.ts';
import { resultAs } from '../../../../cluster/client/speech.ts';
import { exitCodes } from '../../../../cluster/control/exit-codes.ts';
import { count } from '../../../../lib/text.ts';
import type { LostChange, LostReport } from '../../../../model/lost-report.ts';
import { formatPlace } from '../../../../replication/token.ts';
import type { CommandResult, Context } from '../../command.ts';
import { withUser, type User } from '../../key-value.ts';
import { quoted } from '../../quoted.ts';

/** The effect of consecutive lost writes on one key. */
interface NetChange {
  readonly key: string;
  readonly was: string | null;
  readonly value: string | null;
}

const anonymous = { as: null, guarantee: null, token: null, wait: 0, region: null, 'show-epoch': false };

/** Writes the kept writes back. Each key gets a compare-and-set, so that no newer write is overwritten. */
export function restoreKept(context: Context, { writes }: LostReport): Promise<CommandResult> {
  const kept = writes.filter(({ state }) => state === 'kept');
  const changes = sumUpChanges(kept);
  return withUser(context, anonymous, async (user) => {
    const conflicts: (NetChange & { readonly now: string | null })[] = [];
    let restored = 0;
    for (const [i, change] of changes.entries()) {
      context.progress(`writing back key ${i + 1} of ${changes.length}`);
      const { swapped, value: now } = await swapBack(user, change, context.timeoutMs);
      if (swapped) restored += 1;
      else if (now !== change.value) conflicts.push({ ...change, now });
    }
    const [skipped, notKept] = [conflicts.length, writes.length - kept.length];
    const unchanged = changes.length - restored - skipped;
    const lines = [
      `wrote back ${count(restored, 'key')}${unchanged === 0 ? '' : `; ${unchanged} already had the lost value`}`,
      ...conflicts.map(
        ({ key, value, now }) =>
          `skipped ${quoted(key)}: a newer write made it ${showValue(now)}, the lost one ${showValue(value)}`,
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
  for (const { key, was, value } of writes) {
    const before = changes.get(key!);
    changes.set(key!, { key: key!, was: before?.value === was ? before.was : was, value });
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

function showValue(value: string | null): string {
  return value === null ? 'absent' : quoted(value);
}

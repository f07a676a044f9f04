import { historyValue } from '../../../../cluster/client/manual-history.ts';
import { resultAs } from '../../../../cluster/client/node-connection.ts';
import { ReplabError } from '../../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../../cluster/control/errors/exit-codes.ts';
import { count, someOf } from '../../../../lib/text.ts';
import type { LostChange, LostReport } from '../../../../model/lost-report.ts';
import { formatShardPosition } from '../../../../replication/log/token.ts';
import type { CommandResult, Context } from '../../../cli/command.ts';
import { withUser, type User } from '../../shared/key-value.ts';
import { quoted } from '../../../text/quoted.ts';
import {
  explainUnrestorable,
  isRestorable,
  restoringUser,
} from '../../../../modes/single-leader/lost/later-writes.ts';
import { prefixShard } from './lost-text.ts';

/** The effect of consecutive lost writes on one key. */
type NetChange = LostChange & { readonly key: string };

interface Restoration {
  readonly restored: number;
  readonly byValue: number;
  readonly unchanged: number;
  readonly skipped: number;
  readonly conflicts: readonly Pick<NetChange, 'key' | 'was' | 'value'>[];
  /** Kept writes that replab cannot write back, each with the reason. */
  readonly impossible: readonly (Pick<LostChange, 'shard' | 'at' | 'key'> & {
    readonly entry: string | null;
    readonly why: string;
  })[];
  readonly notKept: number;
}

const restorer = {
  as: restoringUser,
  guarantee: null,
  token: null,
  wait: 0,
  region: null,
  'show-epoch': false,
};

/**
 * Writes the kept writes back. Each key gets a compare-and-set, because a client may write it after the log was read.
 * `findAgain` reads the logs once more.
 */
export function restoreKept(
  context: Context,
  first: LostReport,
  findAgain: () => Promise<LostReport>,
  force: boolean,
): Promise<CommandResult> {
  return withUser(context, restorer, async (user) => {
    // Without an old value in the log, the present one takes its place. Only a later look at the log shows that it is old.
    const present = await readPresentValues(user, first, context.timeoutMs);
    const { writes, unlisted } = present.size === 0 ? first : await findAgain();
    const kept = writes.filter(({ state }) => state === 'kept');
    const all = [...sumUpChanges(kept), ...kept.filter(({ entry }) => entry !== null)];
    const impossible = all.flatMap((write) => {
      const { shard, at, key, entry } = write;
      const why = explainUnrestorable(write);
      return why === null ? [] : [{ shard, at, key, entry: entry?.text ?? null, why }];
    });
    const changes = sumUpChanges(kept).filter((change) => explainUnrestorable(change) === null);
    const open = changes.filter(({ since }) => since !== 'restored');
    // Another value proves a newer write. The same value proves nothing.
    const hasOtherValue = ({ key, was }: NetChange): boolean => present.has(key) && present.get(key) !== was;
    const unsure = open.filter((change) => change.since === null && !hasOtherValue(change));
    if (unsure.length > 0 && !force) throw refuseUnsure(user.cluster.name, unsure);
    const conflicts: Pick<NetChange, 'key' | 'was' | 'value'>[] = [];
    let byValue = 0;
    for (const [i, change] of open.entries()) {
      context.progress(`writing back key ${i + 1} of ${open.length}`);
      const { key, value, since } = change;
      const was = change.wasKnown ? change.was : present.get(key);
      const isBack =
        isRestorable(change) &&
        (since !== null || !hasOtherValue(change)) &&
        was !== undefined &&
        (await swapBack(user, { ...change, was }, context.timeoutMs)).swapped;
      if (!isBack) conflicts.push({ key, was: change.was, value });
      else if (since === null) byValue += 1;
    }
    const outcome: Restoration = {
      restored: open.length - conflicts.length,
      byValue,
      unchanged: changes.length - open.length,
      skipped: conflicts.length,
      conflicts,
      impossible,
      notKept: unlisted.reduce((sum, run) => sum + run.count, writes.length - kept.length),
    };
    return {
      kind: 'document',
      json: { schema: 'replab.lost-restore/1', cluster: user.cluster.name, ...outcome },
      exit: conflicts.length + impossible.length + outcome.notKept === 0 ? exitCodes.ok : exitCodes.violated,
      text: () => formatRestoration(outcome),
    };
  });
}

function refuseUnsure(cluster: string, unsure: readonly NetChange[]): ReplabError {
  const keys = someOf(unsure.map(({ key }) => quoted(key)));
  return new ReplabError('unsupported', {
    cluster,
    detail: `The log does not show all writes since the failover, so a restore could undo a newer write or deletion of ${keys}. replab has written nothing`,
    advice: `Write the values that you need with \`put\`, or accept the risk: \`replab lost -c ${cluster} --restore --force\`.`,
  });
}

function formatRestoration({
  restored,
  unchanged,
  byValue,
  conflicts,
  impossible,
  notKept,
}: Restoration): string {
  return [
    `wrote back ${count(restored, 'key')}${unchanged === 0 ? '' : `; an earlier run wrote back ${unchanged}`}`,
    ...(byValue === 0
      ? []
      : [
          `the log does not show all newer writes, so for ${count(byValue, 'key')} replab could only check that the value was the same as before the lost write`,
        ]),
    ...conflicts.map(
      ({ key, value }) =>
        `skipped ${quoted(key)}, which has a newer write; the lost ${value === null ? 'write deleted it' : `value was ${quoted(value)}`}`,
    ),
    ...[...Map.groupBy(impossible, ({ why }) => why)].flatMap(([why, group]) => [
      `cannot write back ${count(group.length, 'write')}: ${why}`,
      ...group.map(
        ({ shard, at, key, entry }) => `  ${prefixShard(shard, at)}  ${key === null ? entry : quoted(key)}`,
      ),
    ]),
    ...(notKept === 0
      ? []
      : [
          `skipped ${count(notKept, 'write')} that no node has kept; a node keeps its writes if it rejoins under rejoin=keep`,
        ]),
  ].join('\n');
}

/** The leader's values of the keys to write back whose old values or newer writes the log does not have. */
async function readPresentValues(
  { session }: User,
  { writes }: LostReport,
  withinMs: number,
): Promise<ReadonlyMap<string, string | null>> {
  const values = new Map<string, string | null>();
  for (const change of sumUpChanges(writes.filter(({ state }) => state === 'kept'))) {
    if ((change.wasKnown && change.since !== null) || !isRestorable(change)) continue;
    const { key } = change;
    const read = await session.read({ kind: 'get', key }, { withinMs, policy: { kind: 'leader' } });
    values.set(key, resultAs('value', read).value);
  }
  return values;
}

/** If a key has lost writes in several failovers, the newest run of them counts. */
function sumUpChanges(writes: readonly LostChange[]): readonly NetChange[] {
  const changes = new Map<string, NetChange>();
  for (const write of writes) {
    if (write.entry !== null) continue;
    const key = write.key!;
    const before = changes.get(key);
    const continuesRun =
      before?.since === write.since && write.wasKnown && (!before.wasKnown || before.value === write.was);
    const { was, wasKnown } = continuesRun ? before : write;
    changes.set(key, { ...write, key, was, wasKnown });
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
      at: formatShardPosition(done.shard, done.at),
    }),
  );
  return resultAs('cas', answered);
}

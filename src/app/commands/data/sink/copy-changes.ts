import { basename } from 'node:path';
import { openNodeReader } from '../../../../engines/replab/node-reader.ts';
import { snapshotToSelect, selectNode, checkedShard } from '../../../../cluster/client/selectors.ts';
import { readLogHistory, requireRows } from '../../../../modes/single-leader/client/change-stream.ts';
import { chooseLog } from '../../../../modes/single-leader/client/choose-log.ts';
import { catchUpStore } from '../../../../modes/single-leader/sink/catch-up.ts';
import type { SinkStep } from '../../../../modes/single-leader/sink/apply.ts';
import { StoreTransaction } from '../../../../modes/single-leader/sink/store-transaction.ts';
import { findAbandoned, readSinkProgress } from '../../../../modes/single-leader/sink/progress.ts';
import { loadSinkRule } from '../../../../modes/single-leader/sink/rule.ts';
import { type SinkStore } from '../../../../modes/single-leader/sink/store.ts';
import { withLeaders } from '../../../../modes/single-leader/client/view.ts';
import { ReplabError } from '../../../../cluster/control/errors/errors.ts';
import { ofShard } from '../../../../model/shard-view.ts';
import { positionView } from '../../../../replication/log/position-view.ts';
import type { CommandResult, Context, StreamItem } from '../../../cli/command.ts';
import { listDocuments, openTarget } from './by-hand.ts';
import { describeAbandoned, describeSinkStep, SinkTally, summarizeSink } from './report.ts';
import { withoutPassword } from '../../../../lib/url-password.ts';
import { openClusterOf } from '../../shared/with-cluster.ts';
import { unsupportedByEngine } from '../../../../cluster/client/exchange-errors.ts';

/** Without a terminal, each report is a line of its own. */
const entriesPerProgress = 1000;

interface Asked {
  readonly rule: string | null;
  readonly from: string | null;
  readonly fencing: 'check' | 'ignore';
  readonly follow: boolean;
  readonly shard: number | null;
}

export async function copyChanges(context: Context, target: string, asked: Asked): Promise<CommandResult> {
  const { fencing, follow } = asked;
  const rule = await loadSinkRule(asked.rule);
  const cluster = await openClusterOf(context);
  let store: SinkStore | undefined;
  const close = (): void => {
    store?.close();
    cluster.close();
  };
  let isStreaming = false;
  try {
    if (!cluster.kind.engine.logsEntries) throw unsupportedByEngine(cluster, '`sink`');
    const snapshot = withLeaders(
      await snapshotToSelect([asked.from ?? '@leader'], cluster),
      'single log of all writes',
    );
    requireRows(cluster);
    const shard = checkedShard(asked.shard ?? 0, snapshot);
    const seen = ofShard(snapshot, shard);
    const named = asked.from === null ? null : selectNode(asked.from, seen, context);
    const view = chooseLog(seen, named);
    store = await openTarget(context, target, { creates: true });
    const source = { life: cluster.incarnation(), shard, rule: rule.file && basename(rule.file) };
    const progress = await readSinkProgress(new StoreTransaction(store), source);
    const reader = openNodeReader(view, { cluster, shard });
    const history = await readLogHistory(reader).finally(() => reader.close());
    const sink = { store, source, rule, checksToken: fencing === 'check', signal: context.signal };
    const steps = withOwnAdvice(
      catchUpStore(cluster, sink, { node: named, history, follow, onProgress: context.progress }),
    );
    if (follow) {
      const abandoned = findAbandoned(progress, history).map(positionView);
      if (abandoned.length > 0) context.announce(describeAbandoned(abandoned, view.id));
      isStreaming = true;
      return { kind: 'stream', items: describeSteps(steps, close) };
    }
    const tally = new SinkTally();
    for await (const step of steps) {
      tally.add(step);
      const { index } = step.transaction.at;
      if (index % entriesPerProgress === 0)
        context.progress(`applying the log of ${view.id} at index ${index} of ${history.last.index}`);
    }
    const reached = await readSinkProgress(new StoreTransaction(store), source);
    const run = {
      cluster: cluster.name,
      target: withoutPassword(target),
      node: view.id,
      shard,
      fencing,
      positions: reached.positions.map(positionView),
      abandoned: findAbandoned(reached, history).map(positionView),
    };
    return summarizeSink(run, tally, await listDocuments(store, null));
  } finally {
    if (!isStreaming) close();
  }
}

async function* describeSteps(steps: AsyncIterable<SinkStep>, close: () => void): AsyncGenerator<StreamItem> {
  try {
    for await (const step of steps) {
      yield describeSinkStep(step);
      if (step.fencedBy !== null) throw new ReplabError('sink-fenced', { node: step.transaction.node });
    }
  } finally {
    close();
  }
}

/** The usual advice for this error is about `log --cdc`, and does not help a store. */
async function* withOwnAdvice<T>(log: AsyncIterable<T>): AsyncGenerator<T> {
  try {
    yield* log;
  } catch (error) {
    if (!(error instanceof ReplabError) || error.code !== 'position-discarded') throw error;
    const fix =
      'Repeat the command to go on with the new log. The discarded changes stay in the store; a new store does not get them.';
    throw new ReplabError(error.code, { ...error.given, fix });
  }
}

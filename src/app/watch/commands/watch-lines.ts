import type { StoredEvent } from '../../../model/event.ts';
import { eachShard } from '../../../model/shard-view.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { StreamItem } from '../../cli/command.ts';
import { eventLine } from '../../commands/shared/event-text.ts';
import type { Style } from '../../../lib/style.ts';

export type Watched = { readonly event: StoredEvent } | { readonly snapshot: Snapshot };

/** JSON output has only snapshots. Text has the events, and the state of the cluster when it changes. */
export async function* watchLines(
  all: AsyncIterable<Watched> | Iterable<Watched>,
): AsyncGenerator<StreamItem> {
  let before = '';
  for await (const seen of all) {
    if ('event' in seen) {
      yield { json: null, text: (style, columns) => eventLine(seen.event, style, columns) };
      continue;
    }
    const state = stateFields(seen.snapshot);
    yield state === before ? { json: seen.snapshot, text: () => null } : snapshotItem(seen.snapshot);
    before = state;
  }
}

export function snapshotItem(snapshot: Snapshot): StreamItem {
  return { json: snapshot, text: (style) => stateLine(snapshot, style) };
}

/**
 * `n1=leader n2=follower n3=follower,behind  contents=behind  faults=f1`: the part of the state that gets a new line
 * when it changes. It contains only that a node is behind, and not how far, because the distance changes all the time.
 * With several shards, a node has a role in each: `leader/follower`.
 */
export function stateFields(snapshot: Snapshot): string {
  const { nodes, faults, divergence, phase, health } = snapshot;
  const shards = eachShard(snapshot);
  return [
    ...nodes.map(({ id }, i) => `${id}=${shards.map((shard) => stateWord(shard.nodes[i]!)).join('/')}`),
    ...Object.entries(health.facts).map(([name, value]) => `${name}=${value}`),
    `contents=${divergence.state}`,
    `faults=${faults.map(({ id }) => id).join(',') || '-'}`,
    ...(phase === 'ready' ? [] : [`phase=${phase}`]),
  ].join(' ');
}

/** The state in the form of an event line without a number and a node. The verdict follows in words. */
function stateLine(snapshot: Snapshot, style: Style): string {
  const since = `+${(snapshot.tMs / 1000).toFixed(2)}s`.padStart(9);
  const { level, summary } = snapshot.health;
  const head = `${style.dim(`${'-'.padEnd(5)} ${since}`)}  -    ${style.bold('state')}`;
  return `${head}  ${stateFields(snapshot)}  ${style[level](`verdict=${JSON.stringify(summary)}`)}`;
}

function stateWord({ state, role, behind, stopped, troubles }: NodeView): string {
  if (state !== 'running') return state;
  return [
    role ?? 'silent',
    ...(stopped === null ? [] : ['halted']),
    ...(troubles ?? []),
    ...((behind ?? 0) > 0 ? ['behind'] : []),
  ].join(',');
}

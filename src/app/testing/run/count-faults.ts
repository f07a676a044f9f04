import { isFaultStart, type ClusterEvent } from '../../../model/event.ts';
import { isRestartingReset } from '../../../model/node-states.ts';
import type { EventName } from '../../../replication/events/event.ts';

export interface FaultCount {
  /** As a user types it, such as `kill n1`. */
  readonly text: string;
  readonly times: number;
}

const verbs: Readonly<Partial<Record<EventName, string>>> = {
  killed: 'kill',
  stopped: 'stop',
  paused: 'pause',
  exited: 'crash of',
  wiped: 'wipe',
  'disk-restored': 'disk restore of',
  'node-added': 'node add',
  'node-removed': 'node rm',
};

/** Leaves out what replab does by itself for a `reset` or a rejoin. */
export function countFaults(
  inForce: readonly { readonly text: string }[],
  events: readonly ClusterEvent[],
): { readonly faults: readonly FaultCount[]; readonly hasNewLeader: boolean } {
  const texts = inForce.map(({ text }) => text);
  /** Null unless a reset has ended all nodes. */
  let started: Set<string | null> | null = null;
  /** The shards that have got a leader since then. Only built-in nodes have an event for the first one, with `at`. */
  let led: Set<number | undefined> | null = null;
  let order: ClusterEvent<'promote'> | null = null;
  let justStopped: string | null = null;
  let isAfterReset = false;
  let hasNewLeader = false;
  for (const event of events) {
    const { name, node, fields } = event;
    if (isRestartingReset(event)) [started, led] = [new Set(), new Set()];
    if (name === 'started' || name === 'node-added') started?.add(node);
    // `restart` has no event of its own.
    if (name === 'started' && node === justStopped && texts.at(-1) === `stop ${node}`)
      texts.splice(-1, 1, `stop and start ${node}`);
    if (name === 'stopped' || name === 'reset') justStopped = started?.has(node) === false ? null : node;
    // A reset puts `--lag` into force again.
    const fault = isFaultStart(event) ? event.fields.text : null;
    if (isAfterReset && inForce.some(({ text }) => text === fault)) continue;
    isAfterReset ||= name === 'reset';
    const rejoins = name === 'stopped' && fields.rejoins === true;
    if (fault !== null) texts.push(fault);
    else if (Object.hasOwn(verbs, name) && started?.has(node) !== false && !rejoins)
      texts.push(`${verbs[name]} ${node}`);
    else if (name === 'promoted' && 'at' in fields && led?.has(fields.shard) === false) led.add(fields.shard);
    else if (name === 'promoted') {
      const isHandover = fields.handover ?? (order !== null && order.fields.handover !== false);
      texts.push(`${isHandover ? 'switchover' : 'failover'} to ${node}`);
      hasNewLeader = true;
    }
    if (name.startsWith('promote')) order = name === 'promote' ? event : null;
  }
  const faults = [...Map.groupBy(texts, (text) => text)].map(([text, { length }]) => ({
    text,
    times: length,
  }));
  return { faults, hasNewLeader };
}

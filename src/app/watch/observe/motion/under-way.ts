import {
  isFollowed,
  isUnderWay,
  listRuns,
  type PassingMessage,
} from '../../../../cluster/recording/traffic.ts';
import type { Connectivity } from '../../../../faults/connectivity.ts';
import { isFor } from '../../../../faults/shape.ts';
import { ofShard, shardCount } from '../../../../model/shard-view.ts';
import type { Snapshot } from '../../../../model/snapshot.ts';
import { shortenForNote, type CarriedWrite } from '../../../../replication/messages/message-notes.ts';
import type { NodeId } from '../../../../replication/node-id.ts';
import { shardOf } from '../../../../replication/shard.ts';
import { findSeenPosition, findWritten, isAcknowledgedWrite } from '../anomalies.ts';
import type { Observation, SeenOperation } from '../observation.ts';
import { listFaultsOn, paramsOf } from '../../../../faults/faults.ts';

/** A message on its link. `position` goes from 0 at the sender to 1 at the receiver. */
export interface Traveller {
  readonly message: PassingMessage;
  readonly position: number;
  readonly state: 'moving' | 'waiting' | 'lost';
}

/** A message that waits stands here, before the mark of a cut in the middle. */
export const waitingPosition = 0.15;

/** The writes that are on slow or cut links at `atMs`. On other links a write takes too short a time to be seen. */
export function listTravellers(seen: Observation, wires: Connectivity, atMs: number): readonly Traveller[] {
  return listUnderWay(seen, wires).flatMap((one) => placeMessage(one, atMs, seen.snapshot, wires) ?? []);
}

/** The recorded messages with writes that have not arrived, and the writes of commands that a fault keeps from a node. */
export function listUnderWay(seen: Observation, wires: Connectivity): readonly PassingMessage[] {
  const { messages = [], atMs = 0 } = seen.traffic ?? {};
  const sent = messages.filter((one) => isFollowed(one) && isUnderWay(one, atMs));
  return [...sent.map((one) => completeWrites(one, seen.operations)), ...listUncopied(seen, wires)];
}

/** Null if nothing holds or delays the message. It has then most likely arrived, and only its record is late. */
export function placeMessage(
  message: PassingMessage,
  atMs: number,
  snapshot: Snapshot,
  wires: Connectivity,
): Traveller | null {
  const { nodes, links } = snapshot;
  const { from, to, sentMs } = message;
  if (!isUp(snapshot, from) || !isUp(snapshot, to)) return null;
  const isPaused = nodes.some(({ id, state }) => id === to && state === 'paused');
  const lagMs = findLinkLagMs(snapshot, to);
  if (wires.cutBy(from, to).length > 0 || isPaused || lagMs === Infinity)
    return { message, position: waitingPosition, state: 'waiting' };
  const parts = wires.shapeOf(from, to).filter((part) => isFor(part, message.class));
  const latencyMs = links.find((link) => link.from === from && link.to === to)?.latencyMs ?? 0;
  const delayMs = parts.reduce((sum, part) => sum + part.delayMs, latencyMs + lagMs);
  if (delayMs === 0)
    return parts.some((part) => part.bytesPerSecond !== null)
      ? { message, position: 0.5, state: 'moving' }
      : null;
  return {
    message,
    position: Math.min(1, Math.max(waitingPosition, (atMs - sentMs) / delayMs)),
    state: 'moving',
  };
}

export function isUp({ nodes }: Snapshot, node: NodeId): boolean {
  return nodes.some(({ id, state }) => id === node && (state === 'running' || state === 'paused'));
}

/** A large message is recorded without keys and values, and a long value is cut. The commands have both. */
export function completeWrites(
  message: PassingMessage,
  operations: readonly SeenOperation[],
): PassingMessage {
  const writes = message.writes.map((write) => {
    const command = operations.findLast(
      (one) => one.startMs <= message.sentMs && isWriteOf(one, write, message.shard),
    );
    return command?.key == null
      ? write
      : { ...write, key: command.key, value: findWritten(command) ?? write.value };
  });
  return { ...message, writes };
}

/** A command without an answer has no position, so its key and value identify it. */
export function isWriteOf(command: SeenOperation, { at, key, value }: CarriedWrite, shard: number): boolean {
  if (command.f === 'read' || command.answer?.outcome === 'fail') return false;
  const hasKey = key === undefined || [command.key, shortenForNote(command.key)].includes(key);
  if (command.answer?.at != null)
    return hasKey && command.answer.at === (shard === 0 ? at : `${shard}=${at}`);
  return key !== undefined && hasKey && value === findWritten(command);
}

/** A leader stops sending to a silent node, and not every cluster records its messages. The positions of logs tell of both. */
export function listUncopied(seen: Observation, wires: Connectivity): readonly PassingMessage[] {
  const { kind, snapshot, operations } = seen;
  const { picture } = kind.descriptor.fields;
  if (picture.hasWrite === undefined || snapshot.faults.length === 0) return [];
  const isHeld = (from: NodeId, to: NodeId): boolean =>
    wires.cutBy(from, to).length + wires.shapeOf(from, to).length + findLinkLagMs(snapshot, to) > 0;
  const commands = operations.filter((one) => one.load === null && isAcknowledgedWrite(one) && !one.isLost);
  return commands.flatMap((command) => {
    const [at, from, key] = [findSeenPosition(command), command.answer!.node, command.key];
    if (at === undefined || from === null || key === null) return [];
    const shard = shardOf(key, shardCount(snapshot));
    const { nodes, options } = ofShard(snapshot, shard);
    const takesFrom = (to: (typeof nodes)[number]): boolean =>
      kind.rules.regional?.sendsTo(snapshot, from, to.id) ??
      picture.sketch({ ...to }, options).follows === from;
    return nodes
      .filter(
        ({ id, role }) => id !== from && role !== null && isHeld(from, id) && !appliesLate(snapshot, id),
      )
      .filter((to) => takesFrom(to) && picture.hasWrite!({ ...to }, at) === false)
      .map(({ id: to }): PassingMessage => ({
        from,
        to,
        class: 'append',
        shard,
        sentMs: command.answer!.endMs,
        arrivedMs: null,
        goneMs: null,
        isDropped: false,
        text: '',
        count: 1,
        writes: [{ at, key, value: findWritten(command) }],
        runs: listRuns([{ at }]),
      }));
  });
}

/** The delay that `lag` gives to the writes on the links to a node. Infinity: they are paused. */
function findLinkLagMs({ faults, nodes }: Snapshot, node: NodeId): number {
  const fault = faults.findLast(({ lag }) => lag?.by === 'link' && lag.nodes.includes(node));
  const params = fault && paramsOf(fault, { nodes });
  return params?.kind === 'lag' ? (params.delayMs ?? Infinity) : 0;
}

/** A fault lets the node apply writes some time after they have left their link. */
export function appliesLate(snapshot: Snapshot, node: NodeId): boolean {
  const hasDiskFault = listFaultsOn(node, snapshot).some(({ kind }) => kind === 'disk');
  return hasDiskFault || snapshot.faults.some(({ lag }) => lag?.by === 'apply' && lag.nodes.includes(node));
}

/** The same write has the same text in every message. Without a leader, several keys have the same position. */
export function identifyWrite({ at, key }: CarriedWrite, shard: number): string {
  return `${shard} ${at} ${key ?? ''}`;
}

/** A sender repeats writes that get no answer, and each counts once. Entries after `lastIndex` do not count. */
export function countDistinctWrites(messages: readonly PassingMessage[], lastIndex = Infinity): number {
  const plain = messages.filter(({ runs }) => runs === undefined);
  const ids = new Set(plain.flatMap(({ writes, shard }) => writes.map((one) => identifyWrite(one, shard))));
  let total = plain.reduce((sum, { count, writes }) => sum + count - writes.length, ids.size);
  const all = messages.flatMap(({ runs = [], shard }) =>
    runs.map(([epoch, first, last]) => ({
      log: `${shard} ${epoch}`,
      first,
      last: Math.min(last, lastIndex),
    })),
  );
  const countedTo = new Map<string, number>();
  for (const { log, first, last } of all.toSorted((a, b) => a.first - b.first)) {
    const from = Math.max(first - 1, countedTo.get(log) ?? 0);
    total += Math.max(0, last - from);
    countedTo.set(log, Math.max(from, last));
  }
  return total;
}

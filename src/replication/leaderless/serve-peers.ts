import type { NodeId } from '../node-id.ts';
import type { MessageOf } from './message.ts';
import type { LeaderlessParts } from './parts.ts';
import { partitionOf } from './ring.ts';

type WithVersions = MessageOf<'store' | 'hint' | 'handoff'>;

/** A node that does not take the versions stays silent, and the sender tries again. */
export function serveStore(parts: LeaderlessParts, from: NodeId, message: WithVersions): void {
  if (takeVersions(parts, message)) parts.core.send(from, { class: 'stored', id: message.id });
}

/** A node that does not keep the key stays silent, because an empty answer would count as that of a home. */
export function serveFetch(
  { core, keys, hints }: LeaderlessParts,
  from: NodeId,
  message: MessageOf<'fetch'>,
): void {
  const { id, key } = message;
  if (message.hints === true) core.send(from, { class: 'fetched', id, versions: hints.get(key) });
  else if (core.keeps(partitionOf(key))) core.send(from, { class: 'fetched', id, versions: keys.get(key) });
}

function takeVersions({ core, keys, hints }: LeaderlessParts, message: WithVersions): boolean {
  const { for: life } = message;
  if (life !== null && life !== 'read-repair' && !core.isSameProcess(life)) return false;
  if (message.class === 'handoff') return message.rows.every((row) => keys.join(...row) !== 'refused');
  const { key, versions } = message;
  if (message.class === 'store') return keys.join(key, versions, life === 'read-repair') !== 'refused';
  return core.ring.placeKey(key).standIns.includes(core.self) && hints.add(message.home, key, versions);
}

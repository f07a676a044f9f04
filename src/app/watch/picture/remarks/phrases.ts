import { count } from '../../../../lib/text.ts';
import { nodeList, type NodeId } from '../../../../replication/node-id.ts';
import type { HealthFinding } from '../../../../replication/status/observer.ts';
import { findWritten } from '../../observe/anomalies.ts';
import type { SeenOperation } from '../../observe/observation.ts';
import type { PictureStory } from '../story.ts';
import { showEnds, showText } from '../words.ts';

/** The sentence below the picture. */
export interface Remark {
  readonly level: HealthFinding['level'];
  readonly text: string;
  /** The operations and the key that it names. The picture shows these first. */
  readonly about?: readonly SeenOperation[];
  readonly key?: string | null;
  /** Acknowledged writes whose values no node has, although nothing lists them as lost. */
  readonly gone?: readonly SeenOperation[];
}

export function nameNodes(ids: readonly NodeId[]): string {
  return ids.length <= 4 ? nodeList(ids) : count(ids.length, 'node');
}

export function nameWho({ client }: SeenOperation, story: PictureStory): string {
  return client === null ? 'a client' : showText(client, 14, story);
}

export function nameSeenKey({ key }: { readonly key: string | null }, story: PictureStory): string {
  return key === null ? 'several keys' : showText(key || '""', 24, story);
}

export function quoteSeen(values: readonly string[], story: PictureStory): string {
  if (values.length === 0 || values.length > 3)
    return values.length === 0 ? 'nothing' : `${values.length} values`;
  // JSON has quotes of its own.
  return values.map((one) => showEnds(one, 36, story).replace(/^(?![[{]).*/, '"$&"')).join(' and ');
}

export function quoteWritten(write: SeenOperation, story: PictureStory): string {
  const value = findWritten(write);
  return value == null ? `a ${value === null ? 'deletion' : 'change'}` : quoteSeen([value], story);
}

/** `bob's "Final"`, or only the value if the client has no name, or the value is its name. */
export function nameSeenWrite(write: SeenOperation, story: PictureStory): string {
  const written = quoteWritten(write, story);
  return write.client === null || written.toLowerCase() === `"${write.client.toLowerCase()}"`
    ? written
    : `${nameWho(write, story)}'s ${written.replace(/^a /, '')}`;
}

/** Where each command can ask for its own quorum, a finding about refusals holds only for the cluster's. */
export function describeFinding({ text, topic }: HealthFinding, { kind }: PictureStory): string {
  return topic === 'refusal' && kind.rules.locateKey !== undefined ? `by default, ${text}` : text;
}

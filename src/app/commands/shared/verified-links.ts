import { type ControlClient, requestEvents } from '../../../cluster/control/client.ts';
import { count } from '../../../lib/text.ts';
import type { Style } from '../../../lib/style.ts';
import { isNamed } from '../../../replication/events/event.ts';

/** The result of the supervisor's check that the servers of a real engine use the links. */
export interface VerifiedLinks {
  readonly links: number;
  readonly connections: number;
  /** The connections that bypass the links: 0, or null if the system does not show the sockets of processes. */
  readonly direct: number | null;
}

/** The first check after the event `after`; null if there was none, as for the built-in nodes. */
export async function readVerifiedLinks(
  client: Pick<ControlClient, 'request'>,
  after: number,
): Promise<VerifiedLinks | null> {
  const found = (await requestEvents(client, after)).find(isNamed('links-verified'));
  if (found === undefined) return null;
  const { links, connections, direct } = found.fields;
  return { links, connections, direct };
}

export function describeVerifiedLinks(verified: VerifiedLinks | null, style: Style): readonly string[] {
  if (verified === null) return [];
  const used = `The servers have ${count(verified.connections, 'connection')} on ${count(verified.links, 'link')}`;
  return verified.direct === null
    ? [style.caution(`${used}. replab cannot look for direct ones, because this system hides their sockets.`)]
    : [style.dim(`${used}, and no direct connection to each other.`)];
}

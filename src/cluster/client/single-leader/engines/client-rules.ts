import type { ClientRules } from '../../modes.ts';
import { singleLeaderClient } from '../client-rules.ts';

const writer = singleLeaderClient.writer!;

/** The mode `single-leader` on a real engine. */
export const leaderServerClient: ClientRules = {
  ...singleLeaderClient,
  // A follower does not tell clients the address of its leader.
  writer: { ...writer, refusals: [...writer.refusals, 'not-leader'] },
};

import type { ModeOptions } from '../../../replication/protocol.ts';
import type { Guarantee } from '../../../cluster/client/session/guarantees.ts';
import { leaderlessSettings } from '../../../replication/leaderless/settings.ts';
import { versionRules } from '../../../replication/leaderless/version-rules.ts';

/**
 * The reason why a cluster without a leader cannot give this guarantee to a session, as a clause; null: it can. A
 * session knows for each key what it has read and written, so it sees whether an answer contains all of that.
 */
export function whyNotKept(guarantee: Guarantee, options: ModeOptions): string | null {
  const { versions } = leaderlessSettings(options, []);
  const { loses } = versionRules[versions];
  if (loses !== null) return `${loses} (\`versions=${versions}\`)`;
  if (guarantee === 'read-your-writes' || guarantee === 'monotonic-reads') return null;
  return 'replicas may receive writes of different keys in any order';
}

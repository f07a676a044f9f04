import { describeEventFields } from '../event-words.ts';
import type { ClusterEvent } from '../event.ts';
import { clusterSentences } from './cluster.ts';
import { faultSentences } from './faults.ts';
import { leaderlessSentences } from './leaderless.ts';
import { leadershipSentences } from './single-leader/leadership.ts';
import { logSentences } from './single-leader/log.ts';
import { multiLeaderSentences } from './multi-leader.ts';

const sentences = new Map(
  [
    clusterSentences,
    faultSentences,
    leadershipSentences,
    logSentences,
    multiLeaderSentences,
    leaderlessSentences,
  ].flatMap((table) => Object.entries(table)),
);

/** An absent field leaves one of these words in a sentence. */
const hole = /undefined|NaN/;

/**
 * An event as a sentence without a full stop: `n2 became the leader of epoch 2`. It can contain users' text, unescaped.
 * With the `log` of the cluster, the end of a fault names the fault's kind. An event of another version of replab, whose
 * name or fields do not fit a sentence, is given with its fields.
 */
export function describeEvent(event: ClusterEvent, log: readonly ClusterEvent[] = []): string {
  const { node, name, fields } = event;
  const who = node ?? 'The cluster';
  const sentence = sentences.get(name)?.(who, fields, log);
  if (sentence === undefined || (hole.test(sentence) && !hole.test(JSON.stringify(fields))))
    return `${who} reported ${name} ${describeEventFields(event)}`.trimEnd();
  return fields['shard'] === undefined ? sentence : `${sentence} (shard ${fields['shard']})`;
}

import type { multiLeaderFields } from '../../replication/events/event-fields.ts';
import { sayCount, sayOrigin, sayTime, type EventSentences } from './sentence.ts';

export const multiLeaderSentences: EventSentences<keyof typeof multiLeaderFields> = {
  conflict: {
    sentence: (who, { key, resolution, losers }) =>
      `${who} ${losers ? 'discarded a write in' : 'found'} a conflict on ${key}: ${resolution}`,
    label: ({ key, resolution }) => `conflict on ${key}: ${resolution}`,
    loss: ({ key }) => `conflict on ${key}`,
  },
  'handler-failed': (who, { key, error }) => `The conflict handler of ${who} failed on ${key}: ${error}`,
  rerouted: (who, { origin, via }) => `${who} asked ${via} for the changes of ${sayOrigin(origin)}`,
  'hop-limit': (who, { change, hops }) =>
    `${who} stopped forwarding a change of ${sayOrigin(change)} after ${sayCount(hops, 'hop')}`,
  'stamp-ignored': {
    sentence: (who, { origin, aheadMs }) =>
      `${who} did not follow the clock of ${sayOrigin(origin)}, which was ${sayTime(aheadMs)} ahead`,
    title: 'distrusts a clock',
  },
  'state-sent': (who, { to, lacks }) =>
    `${who} sent its whole state to ${to}, which lacked ${sayCount(lacks, 'change')}`,
  'state-merged': (who, { from, keys, changed }) =>
    `${who} merged the state of ${from}: ${changed} of ${sayCount(keys, 'key')} changed`,
  salvaged: (who, { changes, to }) =>
    `${who} offered ${to} ${sayCount(changes, 'change')} from before a failover`,
};

import type { leaderlessFields } from '../../replication/events/event-fields.ts';
import { sayCount, sayIf, sayNames, type EventSentences } from './sentence.ts';

const layoutPhases = {
  copying: 'The cluster began to copy keys to their new homes on',
  reading: 'Reads moved to the new homes on',
  leaving: 'Writes began to go only to the new homes on',
  done: 'The keys settled on',
};

export const leaderlessSentences: EventSentences<keyof typeof leaderlessFields> = {
  'hints-delivered': (who, { home, count }) => `${who} delivered ${sayCount(count, 'hint')} to ${home}`,
  'hints-expired': (who, { count }) => `${who} dropped ${sayCount(count, 'expired hint')}`,
  repair: (_, { nodes }) =>
    `replab started anti-entropy on ${nodes === 'all' ? 'all nodes' : sayNames(nodes)}`,
  repaired: (who, { from, keys }) => `${who} repaired ${sayCount(keys, 'key')} from ${from}`,
  'tombstones-collected': (who, { count, checked }) =>
    `${who} removed ${sayCount(count, 'tombstone')}${sayIf(!checked, ' without asking the other replicas')}`,
  'partitions-dropped': (who, { count }) =>
    `${who} dropped ${sayCount(count, 'partition')} of keys that had moved to other homes`,
  layout: {
    sentence: (_, { phase, members }) => `${layoutPhases[phase]} ${sayNames(members)}`,
    title: 'keys move',
  },
};

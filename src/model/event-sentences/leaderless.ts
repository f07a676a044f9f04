import { sayCount, sayIf, sayNames, type EventSentences } from './sentence.ts';

const layoutPhases: Readonly<Record<string, string>> = {
  copying: 'The cluster began to copy keys to their new homes on',
  reading: 'Reads moved to the new homes on',
  leaving: 'Writes began to go only to the new homes on',
  done: 'The keys settled on',
};

export const leaderlessSentences: EventSentences = {
  'hints-delivered': (who, { home, count }) => `${who} delivered ${sayCount(count, 'hint')} to ${home}`,
  'hints-expired': (who, { count }) => `${who} dropped ${sayCount(count, 'expired hint')}`,
  repair: (_, { nodes }) => `replab ran anti-entropy on ${nodes === 'all' ? 'all nodes' : sayNames(nodes)}`,
  repaired: (who, { from, keys }) => `${who} repaired ${sayCount(keys, 'key')} from ${from}`,
  'tombstones-collected': (who, { count, checked }) =>
    `${who} removed ${sayCount(count, 'tombstone')}${sayIf(!checked, ' without asking the other replicas')}`,
  'partitions-dropped': (who, { count }) =>
    `${who} dropped ${sayCount(count, 'partition')} of keys that had moved to other homes`,
  layout: (_, { phase, members }) => `${layoutPhases[String(phase)]} ${sayNames(members)}`,
};

import { sayCount, sayIf, sayTime, type EventSentences } from './sentence.ts';

/** The events of the supervisor and of processes, which every mode has. */
export const clusterSentences: EventSentences = {
  up: (_, { nodes, mode, kept }) =>
    `A ${mode} cluster of ${sayCount(nodes, 'node')} started${sayIf(kept, ' from its kept data')}`,
  ready: () => 'The cluster became ready',
  'not-caught-up': (_, { reason }) => `The cluster started before it had caught up: ${reason}`,
  down: (_, { keep }) => `The cluster shut down${sayIf(keep, ' and kept its data')}`,
  'baseline-saved': () => 'The data were saved as the baseline, to which a reset returns',
  reset: (_who, { baseline }) => `The cluster was reset${baseline === true ? ' to its baseline' : ''}`,
  'address-set': (_, { behaviour }) => `the cluster address was set to ${behaviour}`,
  'replica-address-set': (_, { behaviour }) => `the address of the followers was set to ${behaviour}`,
  reaped: (_, { processes }) => `replab ended ${sayCount(processes, 'process')} of an earlier run`,
  'state-lost': () => 'The cluster lost its state directory',
  'proxy-ended': (_, { reason }) => `The proxy failed: ${reason}`,
  'links-verified': (_, { links, direct }) =>
    `replab saw ${sayCount(links, 'link')} pass its proxy${sayIf(direct, `, and ${sayCount(direct, 'connection')} bypass it`)}`,
  set: (who, fields) =>
    `${who} set ${Object.entries(fields)
      .filter(([name]) => name !== 'shard')
      .map(([name, value]) => `${name} to ${value === '' ? 'nothing' : value}`)
      .join(', ')}`,
  'settings-failed': (who, { reason }) => `${who} could not apply its settings: ${reason}`,
  'load-started': (_, { id, workload, clients }) =>
    `The load ${id} (${workload}) started with ${sayCount(clients, 'client')}`,
  'load-stopped': (_, { id, ops, ok }) =>
    `The load ${id} ended${sayIf(ops, `; ${ok} of ${sayCount(ops, 'operation')} succeeded`)}`,
  'node-added': (who, { region }) => `${who} was added to the cluster${sayIf(region, ` in ${region}`)}`,
  'node-removed': (who, { forced }) => `${who} was removed from the cluster${sayIf(forced, ' by force')}`,
  started: (who) => `${who} started`,
  killed: (who, { lostFrames, unsyncedCommits }) => {
    const lost = [
      sayIf(unsyncedCommits, sayCount(unsyncedCommits, 'unsynced commit')),
      sayIf(lostFrames, `${sayCount(lostFrames, 'message')} in flight`),
    ].filter(Boolean);
    return `${who} was killed${sayIf(lost.length, `, and lost ${lost.join(' and ')}`)}`;
  },
  stopped: (who) => `${who} stopped`,
  exited: (who, { code, signal, reason }) => {
    const why = reason ?? signal ?? (typeof code === 'number' ? `exit code ${code}` : null);
    return `${who} crashed${sayIf(why, `: ${why}`)}`;
  },
  'shut-down': (who, { why }) => `${who} was shut down: ${why}`,
  paused: (who, { forMs }) => `${who} was paused${sayIf(forMs, ` for ${sayTime(forMs)}`)}`,
  resumed: (who) => `${who} resumed`,
  wiped: (who) => `${who} lost its disk and got an empty one`,
  'disk-saved': (who, { name }) => `The disk of ${who} was saved as ${name}`,
  'disk-restored': (who, { name }) => `The disk of ${who} was restored from ${name}`,
  recovered: (who, { reason }) => `${who} reloaded its state from disk after an error: ${reason}`,
  'send-dropped': (who, { to }) => `${who} dropped messages to ${to}, because its queue was full`,
  suspected: (who, { node }) => `${who} stopped hearing from ${node}`,
  unsuspected: (who, { node }) => `${who} heard from ${node} again`,
  'write-unknown': (who, { code }) =>
    `${who} could not confirm a write: ${code === 'stepped-down' ? 'it stepped down' : code === 'not-replicated' ? 'too few replicas answered' : code}`,
};

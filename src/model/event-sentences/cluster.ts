import type { clusterFields } from '../../replication/events/event-fields.ts';
import { sayCount, sayIf, sayTime, type EventSentences } from './sentence.ts';

export const clusterSentences: EventSentences<keyof typeof clusterFields> = {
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
  set: {
    sentence: (who, fields) =>
      `${who} set ${Object.entries(fields)
        .filter(([name]) => name !== 'shard')
        .map(([name, value]) => `${name} to ${value === '' ? 'nothing' : value}`)
        .join(', ')}`,
    title: 'settings changed',
  },
  'settings-failed': (who, { reason }) => `${who} could not apply its settings: ${reason}`,
  'load-started': {
    sentence: (_, { id, workload, clients }) =>
      `The load ${id} (${workload}) started with ${sayCount(clients, 'client')}`,
    label: ({ id, workload }) => `load ${id} (${workload}) begins`,
  },
  'load-stopped': {
    sentence: (_, { id, ops, ok }) =>
      `The load ${id} ended${sayIf(ops, `; ${ok} of ${sayCount(ops, 'operation')} succeeded`)}`,
    label: ({ id }) => `load ${id} ends`,
  },
  'node-added': (who, { region }) => `${who} was added to the cluster${sayIf(region, ` in ${region}`)}`,
  'node-removed': (who, { forced }) => `${who} was removed from the cluster${sayIf(forced, ' by force')}`,
  started: (who) => `${who} started`,
  killed: {
    sentence: (who, { lostFrames, unsyncedCommits }) => {
      const lost = [
        sayIf(unsyncedCommits, sayCount(unsyncedCommits, 'unsynced commit')),
        sayIf(lostFrames, `${sayCount(lostFrames, 'message')} in flight`),
      ].filter(Boolean);
      return `${who} was killed${sayIf(lost.length, `, and lost ${lost.join(' and ')}`)}`;
    },
    label: () => 'killed',
  },
  stopped: {
    sentence: (who, { rejoins }) =>
      rejoins === true ? `replab stopped ${who}, to start it again as a follower` : `${who} stopped`,
    label: () => 'stopped',
  },
  exited: (who, { code, signal, reason }) => {
    const why = reason ?? signal ?? (typeof code === 'number' ? `exit code ${code}` : null);
    return `${who} crashed${sayIf(why, `: ${why}`)}`;
  },
  'shut-down': (who, { why }) => `${who} was shut down: ${why}`,
  paused: {
    sentence: (who, { forMs }) => `${who} was paused${sayIf(forMs, ` for ${sayTime(forMs)}`)}`,
    label: () => 'paused',
  },
  resumed: (who) => `${who} resumed`,
  wiped: (who) => `${who} lost its disk and got an empty one`,
  'disk-saved': (who, { name }) => `The disk of ${who} was saved as ${name}`,
  'disk-restored': (who, { name }) => `The disk of ${who} was restored from ${name}`,
  recovered: (who, { reason }) => `${who} reloaded its state from disk after an error: ${reason}`,
  'program-mistake': (who, { reason }) => `${who} made a mistake: ${reason}`,
  'send-dropped': (who, { to }) => `${who} dropped messages to ${to}, because its queue was full`,
  suspected: {
    sentence: (who, { node }) => `${who} stopped hearing from ${node}`,
    title: 'suspects a node',
  },
  unsuspected: {
    sentence: (who, { node }) => `${who} heard from ${node} again`,
    title: 'hears a node again',
  },
  diverged: {
    sentence: (who) => `${who} diverged: the same writes gave different data`,
    label: () => 'diverged',
  },
  'write-unknown': {
    sentence: (who, { code }) =>
      `${who} could not confirm a write: ${code === 'stepped-down' ? 'it stepped down' : code === 'not-replicated' ? 'too few replicas answered' : code}`,
    title: 'outcome unknown',
  },
};

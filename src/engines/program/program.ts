import { laggingByLink } from '../../cluster/servers/lagging.ts';
import { engineMisfits } from '../../faults/on-engines.ts';
import { programEngineName } from '../../model/spec.ts';
import { customMode } from '../../replication/custom/mode.ts';
import type { EngineDescriptor } from '../engine-descriptor.ts';

/**
 * The descriptor of nodes that run a program of the user, which speaks the JSON lines of Maelstrom. `Engine` in
 * `cluster/servers/kind.ts` describes the fields.
 */
export const programEngine: EngineDescriptor = {
  name: programEngineName,
  aliases: [],
  title: 'your program',
  refusalName: 'your program',
  modes: { custom: { descriptor: customMode, lagging: () => laggingByLink } },
  database: null,
  sendsFrames: true,
  cutsDrop: true,
  hidesReplication: true,
  printsStatus: true,
  hasPrivatePorts: true,
  faultMisfits: {
    'link --lane': { ...engineMisfits['link --lane'], why: 'all its messages share one lane' },
    'link --class': { ...engineMisfits['link --class'], why: 'all its messages are of one class' },
    skew: { ...engineMisfits.skew, why: 'your program reads the clock of the machine' },
    limit: { ...engineMisfits.limit, why: 'your program takes its requests at its own pace' },
    'disk slow': { ...engineMisfits['disk slow'], why: 'replab is not between your program and its disk' },
    'disk full': { ...engineMisfits['disk full'], why: 'replab is not between your program and its disk' },
    'disk lose-unsynced': {
      ...engineMisfits['disk lose-unsynced'],
      why: 'replab does not know which data your program has synced',
    },
  },
  namesSuspects: 'none',
  variables: { url: 'DATABASE_URL', words: [] },
  sql: {},
  steering: 'programs',
  loadHosting: async () => (await import('./hosting.ts')).programHosting,
  loadAccess: async () => (await import('./access.ts')).programAccess,
};

import type { FaultParams } from './fault.ts';

/** Why a fault cannot work on a real engine, and the nearest fault that can. */
export interface EngineMisfit {
  readonly why: string;
  readonly instead: string;
}

/** The faults that need the built-in nodes, by the words that name them. */
export const engineMisfits = {
  'link --duplicate': needsMessages('TCP delivers no byte twice'),
  'link --reorder': needsMessages('TCP delivers bytes in order'),
  'link --latency': needsMessages('it draws a delay for each message'),
  'link --lane': needsMessages('it chooses messages by their lane'),
  'link --class': needsMessages('it chooses messages by their type'),
  skew: { why: 'a real server reads the clock of the machine', instead: 'pause NODE --for 2s' },
  limit: {
    why: 'replab cannot count the requests of a real server',
    instead: 'link client:NODE --delay 10ms',
  },
  'disk slow': { why: 'replab is not between a real server and its disk', instead: 'pause NODE --for 2s' },
  'disk full': { why: 'replab is not between a real server and its disk', instead: 'stop NODE' },
  'disk lose-unsynced': {
    why: 'replab does not know which data a real server has synced',
    instead: 'disk NODE save old',
  },
} as const satisfies Record<string, EngineMisfit>;

export type FaultMisfits = Partial<Readonly<Record<keyof typeof engineMisfits, EngineMisfit>>>;

function needsMessages(reason: string): EngineMisfit {
  return {
    why: `${reason}, and the links of a real engine carry only bytes`,
    instead: 'link ENDS --delay 50ms --loss 5%',
  };
}

/** The part of a fault that cannot work on a real engine; null if the fault works. `instead` is a command line. */
export function findEngineMisfit(params: FaultParams): (EngineMisfit & { readonly name: string }) | null {
  const name = nameMisfit(params);
  if (name === null) return null;
  const { why, instead } = engineMisfits[name];
  const ends = params.kind === 'link' ? `${params.from.join()}:${params.to.join()}` : '';
  return {
    name,
    why,
    instead: instead.replace('ENDS', ends).replace('NODE', 'node' in params ? params.node : ''),
  };
}

function nameMisfit(params: FaultParams): keyof typeof engineMisfits | null {
  switch (params.kind) {
    case 'partition':
    case 'cut':
    case 'isolate':
    case 'lag':
    case 'trap':
      return null;
    case 'skew':
    case 'limit':
      return params.kind;
    case 'disk':
      return `disk ${params.trouble}`;
    case 'link':
      if (params.duplicate > 0) return 'link --duplicate';
      if (params.reorder > 0) return 'link --reorder';
      if (params.latency !== undefined) return 'link --latency';
      if (params.lanes.length > 0) return 'link --lane';
      return params.classes.length > 0 ? 'link --class' : null;
  }
}

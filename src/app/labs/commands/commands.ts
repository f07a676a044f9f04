import type { CommandTable } from '../../cli/application.ts';

/** The commands of scripts, labs, comparisons, challenges and the playground. */
export const labCommands: CommandTable = {
  lab: { group: 'labs', load: async () => (await import('./lab.ts')).labCommand },
  smoke: { group: 'labs', load: async () => (await import('./smoke.ts')).smokeCommand },
  compare: { group: 'labs', load: async () => (await import('./compare.ts')).compareCommand },
  playground: { group: 'labs', load: async () => (await import('./playground.ts')).playgroundCommand },
  challenge: { group: 'labs', load: async () => (await import('./challenge.ts')).challengeCommand },
};

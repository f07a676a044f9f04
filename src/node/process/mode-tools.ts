import type { ModeOptions } from '../../replication/protocol.ts';

/** Loads `Boot.tools`, by the name of the mode. Nodes of other modes do not pay for this code. */
export const toolLoaders: Readonly<Record<string, (options: ModeOptions) => Promise<unknown>>> = {
  'multi-leader': async (options) => (await import('./multi-leader/tools.ts')).loadConflictTools(options),
};

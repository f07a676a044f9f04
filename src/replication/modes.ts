import { leaderless } from './leaderless/mode.ts';
import type { Mode, ModeDescriptor } from './mode.ts';
import { multiLeader } from './multi-leader/mode.ts';
import { singleLeader } from './single-leader/mode.ts';
import { customMode } from './custom/mode.ts';

/** One entry for each mode, by its name. README.md says what else a new mode needs. */
const modes = {
  'single-leader': singleLeader,
  'multi-leader': multiLeader,
  leaderless,
} as const satisfies Readonly<Record<string, Mode>>;

export type ModeName = keyof typeof modes;

export const replicationModes: readonly Mode[] = Object.values(modes);

/** Also the mode of the user's own program, for which replab has no replica. */
export type AnyModeName = ModeName | 'custom';

export const allModes: readonly (ModeDescriptor & Pick<Mode, 'notes'>)[] = [...replicationModes, customMode];

export function findMode(name: string): (typeof allModes)[number] | null {
  return allModes.find((mode) => mode.name === name) ?? null;
}

export const modeNames: readonly string[] = replicationModes.map(({ name }) => name);

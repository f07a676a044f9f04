import { leaderless } from './leaderless/mode.ts';
import type { Mode } from './mode.ts';
import { multiLeader } from './multi-leader/mode.ts';
import { singleLeader } from './single-leader/mode.ts';

/** One row for each mode, by its name. README.md says what else a new mode needs. */
const modes = {
  'single-leader': singleLeader,
  'multi-leader': multiLeader,
  leaderless,
} as const satisfies Readonly<Record<string, Mode>>;

export type ModeName = keyof typeof modes;

export const replicationModes: readonly Mode[] = Object.values(modes);

export function findMode(name: string): Mode | null {
  return replicationModes.find((mode) => mode.name === name) ?? null;
}

export const modeNames: readonly string[] = replicationModes.map(({ name }) => name);

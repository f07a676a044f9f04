import { join } from 'node:path';
import type { entryFile as fromSource } from '../../src/cluster/control/entries.ts';
import { root } from './root.ts';

/**
 * Replaces src/cluster/control/entries.ts in unit tests (.config/vitest.config.ts): the processes that these tests start run
 * the built package. From source, each would spend half a second of processor time on stripping types.
 */
export const entryFile: typeof fromSource = (name) => join(root, 'dist', `${name}.js`);

import { from3To6 } from './3-to-6.ts';
import type { MigrationStep } from './step.ts';

/** Each step begins where the one before ends, and the last ends at `schemaVersion`. */
export const migrationSteps: readonly MigrationStep[] = [from3To6];

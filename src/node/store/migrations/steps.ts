import { from3To6 } from './3-to-6.ts';
import { from6To7 } from './6-to-7.ts';
import type { MigrationStep } from './step.ts';

/** Each step begins where the one before ends, and the last ends at `schemaVersion`. Schemas 4 and 5 were never released. */
export const migrationSteps: readonly MigrationStep[] = [from3To6, from6To7];

import type { ErrorCode } from '../../../src/cluster/control/errors/error-table.ts';
import { changeAdvice } from './change-advice.ts';
import { clusterAdvice } from './cluster-advice.ts';
import { conflictAdvice } from './conflict-advice.ts';
import { memberAdvice } from './member-advice.ts';
import { nodeAdvice } from './node-advice.ts';
import {
  labAdvice,
  loadAdvice,
  sessionAdvice,
  installAdvice,
  sinkAdvice,
  versionAdvice,
} from './other-advice.ts';
import type { Advice } from './recipe.ts';

/** Compiles only with an entry for every error there is. */
export const advice: Readonly<Record<ErrorCode, Advice>> = {
  ...clusterAdvice,
  ...conflictAdvice,
  ...labAdvice,
  ...loadAdvice,
  ...memberAdvice,
  ...changeAdvice,
  ...nodeAdvice,
  ...sessionAdvice,
  ...sinkAdvice,
  ...installAdvice,
  ...versionAdvice,
};

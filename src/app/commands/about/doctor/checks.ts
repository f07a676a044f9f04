import type { Check } from './check.ts';
import { clustersCheck } from './clusters.ts';
import { databaseGuardCheck } from './database-guard.ts';
import { diskSpaceCheck } from './disk-space.ts';
import { enginesCheck } from './engines.ts';
import { labsCheck } from './labs.ts';
import { limitsCheck } from './limits.ts';
import { nodeCheck } from './node.ts';
import { processesCheck } from './processes.ts';
import { recordsCheck } from './records.ts';
import { socketsCheck } from './sockets.ts';
import { stateDirectoryCheck } from './state-directory.ts';

/** All checks of `doctor`, in the order of the output. */
export const checks = {
  node: nodeCheck,
  limits: limitsCheck,
  'database-guard': databaseGuardCheck,
  'state-directory': stateDirectoryCheck,
  'disk-space': diskSpaceCheck,
  engines: enginesCheck,
  clusters: clustersCheck,
  processes: processesCheck,
  sockets: socketsCheck,
  records: recordsCheck,
  labs: labsCheck,
} as const satisfies Readonly<Record<string, Check>>;

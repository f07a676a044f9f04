import type { EngineAccess } from '../../cluster/client/engine-access.ts';
import { openReplabConnection } from './connection.ts';

export const replabAccess: EngineAccess = {
  connect: (_cluster, { address }) => openReplabConnection(address),
};

/**
 * How commands reach nodes that run the user's own program. Requests go to the program as Maelstrom messages. To show a
 * node's data, replab sends it nothing, because even a read can change a node. It uses the *known* values: those that the
 * program has printed in a state line, or else those in its latest replies.
 */
import type { ClusterLogin } from '../../cluster/client/cluster-connection.ts';
import type { EngineAccess, KnownValues } from '../../cluster/client/engine-access.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import type { NodeView } from '../../model/snapshot.ts';
import { outdatedClause } from '../../replication/custom/observer.ts';
import { ProgramConnection } from './connection.ts';
import { ProgramMessenger } from './messenger.ts';

const pollTimeoutMs = 3000;

async function readKnown({ password }: ClusterLogin, { address }: NodeView): Promise<KnownValues | null> {
  const messenger = new ProgramMessenger(address.direct!, password);
  const known = await messenger.poll(pollTimeoutMs).finally(() => messenger.close());
  return 'type' in known ? null : known;
}

export const programAccess: EngineAccess = {
  connect: ({ password }, { address }) => new ProgramConnection(address, password),
  openMessenger: ({ password }, { address }) => new ProgramMessenger(address, password),
  readLog({ name: cluster }, { id }) {
    const advice = `\`replab logs -c ${cluster} ${id}\` shows its standard error.`;
    const detail = 'replab cannot read the replication log of your program';
    return Promise.reject(new ReplabError('unsupported', { cluster, detail, advice }));
  },
  readKnown,
  roundTrips: 1,
  askLedEpoch: () => Promise.resolve(null),
  async readKeys(login, _snapshot, view, prefix) {
    const [cluster, node] = [login.name, view.id];
    if (view.address.direct === null) throw new ReplabError('node-down', { cluster, node });
    const known = await readKnown(login, view);
    if (known === null) throw new ReplabError('node-silent', { cluster, node });
    if (known.source === 'answered' || known.isOutdated === true) {
      const detail = `${node} ${known.isOutdated === true ? outdatedClause : 'has not printed its values'}`;
      const advice = '`replab help own-nodes` shows the line with which a program tells them.';
      throw new ReplabError('unsupported', { cluster, detail, advice });
    }
    const pairs = known.pairs.filter(([key]) => key.startsWith(prefix));
    return new Map(pairs.map(([key, value]) => [key, value!]));
  },
  revealUrl({ name: cluster }) {
    const detail = 'Your program reads its requests on standard input, so it has no URL';
    const advice = '`put`, `get`, `cas` and `load` send requests to it.';
    throw new ReplabError('unsupported', { cluster, detail, advice });
  },
};

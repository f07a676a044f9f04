/** Implements `EngineAccess`, the way from a client to a node, for all database servers. It needs only the engine's driver. */
import { type EngineAccess, type ClientUrl, scanPrefix } from '../engine-access.ts';
import { DriverConnection, findOptionsInForce } from './driver-connection.ts';
import type { Epoch } from '../../../replication/log/position.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { ServerEngine } from '../../servers/server-engine.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import type { ClientTarget } from '../cluster-view.ts';
import { askDirectly, tryDriver, findDriverEndpoint } from './drivers.ts';
import { errorOfFailure, resultAs } from '../node-connection.ts';
import { endClientFact } from '../../state/unseen-clients.ts';
import { adviseOnHalt } from './halts.ts';

const pageKeys = 5000;

export function createServerAccess(engine: ServerEngine): EngineAccess {
  return {
    connect: (cluster, target) => new DriverConnection(engine, cluster, target),
    readLog: async (...args) => (await import('./server-log.ts')).openServerLog(...args),
    roundTrips: 3,
    askLedEpoch: (cluster, target, _shard, withinMs) => askLedEpoch(engine, cluster, target, withinMs),
    readKeys(cluster, snapshot, view, prefix) {
      const options = findOptionsInForce(snapshot, cluster.spec.options);
      const context = { options, members: snapshot.nodes.map(({ id }) => id), isLocal: true };
      return askDirectly(engine, cluster, view, (driver) =>
        scanPrefix(prefix, async (after) => {
          const outcome = await driver.run({ kind: 'scan', after, limit: pageKeys }, context);
          if (outcome.type !== 'ok') throw errorOfFailure(outcome, { cluster: cluster.name, node: view.id });
          return resultAs('page', outcome);
        }),
      );
    },
    askDriver: (cluster, view, use, patience) => askDirectly(engine, cluster, view, use, patience),
    findEndpoint: (cluster, target) => findDriverEndpoint(engine, cluster, target),
    adviseOnHalt,
    revealUrl: (cluster, target, how) => revealUrl(engine, cluster, target, how?.isAdmin === true),
  };
}

/** The epoch in which the server leads. Null: it does not lead, or is silent. An error that the server sends is returned. */
async function askLedEpoch(
  engine: ServerEngine,
  cluster: ClusterConnection,
  target: ClientTarget,
  withinMs: number,
): Promise<Epoch | ReplabError | null> {
  const done = await tryDriver(engine, cluster, { ...target, withinMs }, (driver) => driver.locate());
  if ('code' in done) {
    if (done.facts.serverError === undefined) return null;
    return new ReplabError(done.code, { cluster: cluster.name, node: target.node, ...done.facts });
  }

  const { leads, point: logEnd } = done.answer;
  const { points } = cluster.kind.rules;
  if (points === undefined || !leads || logEnd === null) return null;
  return (await points.resolve(cluster, await cluster.recentSnapshot(), logEnd)).epoch;
}

function revealUrl(
  engine: ServerEngine,
  cluster: ClusterConnection,
  target: ClientTarget,
  isAdmin: boolean,
): ClientUrl {
  if (cluster.attached !== undefined) {
    const detail = `the cluster ${cluster.name} is attached, and replab never prints the logins of such a cluster`;
    const advice = `Use your own URL. \`replab status -c ${cluster.name}\` shows the ports of the links.`;
    throw new ReplabError('unsupported', { cluster: cluster.name, detail, advice });
  }

  const { host, port, user: usualUser, password, database } = findDriverEndpoint(engine, cluster, target);
  const user = isAdmin || usualUser === null ? (engine.adminUser ?? usualUser) : usualUser;

  // With the password, any program can write. So checkers may no longer assume that a history has all writes.
  endClientFact(cluster.dir, 'password-is-secret');
  const secret = password === null ? '' : `:${encodeURIComponent(password)}`;
  const login = user === null && password === null ? '' : `${encodeURIComponent(user ?? '')}${secret}@`;
  const path = database === null || engine.urlOmitsDatabase ? '' : `/${encodeURIComponent(database)}`;
  const url = `${engine.schemes[0]}://${login}${host}:${port}${path}`;
  return engine.nameHost === undefined ? { url } : { url, httpHost: engine.nameHost(password!) };
}

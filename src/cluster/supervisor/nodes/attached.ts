/**
 * The supervisor of an attached cluster, whose servers run elsewhere (`replab attach`). replab only probes these servers, and
 * passes the traffic of its own clients through the proxy. So `replab cut client:n1` works, but `replab kill n1` and
 * `replab cut n1:n2` are refused.
 */
import type { FaultParams } from '../../../faults/fault.ts';
import { isClientEndpoint, type LinkEndpoint } from '../../../model/link-endpoint.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { Handlers } from '../../control/server.ts';
import { AttachedServer } from '../../servers/attached/attached-server.ts';
import { viewAttachedServer } from '../../servers/attached/attachment.ts';
import { requireWritePermission } from '../../servers/attached/guard.ts';
import { nothingSynced, type NodeRunner } from '../../servers/node-runner.ts';
import type { Attachment } from '../../state/attachment.ts';
import type { ServerRecipe, ServerView } from '../../servers/server.ts';
import type { ModeDescriptor } from '../../../replication/mode.ts';

/** Its nodes have no processes, so the engine need not be installed here. */
export function createAttachedRunner(
  recipe: ServerRecipe,
  spec: ClusterSpec,
  attached: Attachment,
): NodeRunner {
  const refuse = (): never => refuseAttached(spec.name, 'reach the disks of its servers');
  return {
    bootMs: 30_000,
    disk: { copy: refuse, loseUnsynced: refuse, sync: () => Promise.resolve(nothingSynced) },
    start({ node: id, onEvent, admitClients }) {
      const view: ServerView = {
        ...viewAttachedServer(spec, attached.servers, id),
        note: onEvent,
      };
      return new AttachedServer(recipe, view, admitClients);
    },
  };
}

/**
 * Removes the options whose values replab cannot know for attached servers: the defaults of `up` would be false claims.
 * An option stays if it has only one possible value, or if replab's own clients apply it.
 */
export function keepKnownOptions(descriptor: ModeDescriptor, spec: ClusterSpec): ClusterSpec {
  const known = descriptor.options.filter(({ name, placeholder, fallback }) => {
    // The placeholder lists the possible values, such as `a|b`.
    const hasOneValue = placeholder === fallback;
    return hasOneValue || name === 'read-level';
  });
  return { ...spec, options: Object.fromEntries(known.map(({ name, fallback }) => [name, fallback])) };
}

/** Lists the methods that work from outside. The compiler asks for a decision about each new one. */
export function limitToAttached(handlers: Handlers, cluster: string, attached: Attachment): Handlers {
  const refuse = (what: string) => (): never => refuseAttached(cluster, what);
  const { hello, ready, snapshot, watch, events, heal, address, loads, down } = handlers;
  return {
    ...{ hello, ready, snapshot, watch, events, heal, address, loads, down },
    fault(params, call) {
      if (params.fault.kind === 'trap') refuseTraps(cluster);
      if (!isOnClientLinks(params.fault)) refuseFault(cluster);
      return handlers.fault(params, call);
    },
    load(params, call) {
      requireWritePermission(attached, cluster);
      return handlers.load(params, call);
    },
    'load-start'(params, call) {
      requireWritePermission(attached, cluster);
      return handlers['load-start'](params, call);
    },
    drops: handlers.drops,
    sentinels: handlers.sentinels,
    'load-end': handlers['load-end'],
    'load-stop': handlers['load-stop'],
    'end-digests': handlers['end-digests'],
    gate: handlers.gate,
    'gate-view': handlers['gate-view'],
    trace: () => refuseTraps(cluster),
    'trace-next': () => refuseTraps(cluster),
    'trace-view': () => refuseTraps(cluster),
    'reads-start': refuse('check the reads of its clients'),
    'reads-stop': refuse('check the reads of its clients'),
    node: refuse('end, pause or start its servers'),
    disk: refuse('reach the disks of its servers'),
    promote: refuse('choose which server takes the writes'),
    set: refuse('change its settings'),
    baseline: refuse('copy its disks'),
    reset: refuse('delete its data'),
    skip: refuse('change its replication'),
    repair: refuse('change its replication'),
    'node-add': refuse('add servers'),
    'node-keys': refuse('add servers'),
    'node-rm': refuse('remove servers'),
  };
}

function isOnClientLinks(fault: FaultParams): boolean {
  const areClients = (endpoints: readonly LinkEndpoint[]): boolean => endpoints.every(isClientEndpoint);
  if (fault.kind === 'cut' || fault.kind === 'link') return areClients(fault.from) || areClients(fault.to);
  return fault.kind === 'partition' && fault.groups.filter((group) => !areClients(group)).length <= 1;
}

function refuseFault(cluster: string): never {
  throw new ReplabError('unsupported', {
    cluster,
    detail: `the cluster ${cluster} is attached: its servers run elsewhere, and the traffic between them does not pass replab`,
    advice: `Put a fault on the links of clients: \`replab cut -c ${cluster} client:n1\`.`,
  });
}

function refuseTraps(cluster: string): never {
  throw new ReplabError('unsupported', {
    cluster,
    detail: `the cluster ${cluster} is attached, so it has no traps: replab passes its traffic on without reading it`,
    advice: `Hold back all answers of a node instead: \`replab cut -c ${cluster} n1:client\`.`,
  });
}

function refuseAttached(cluster: string, what: string): never {
  throw new ReplabError('unsupported', {
    cluster,
    detail: `the cluster ${cluster} is attached: it runs elsewhere, and replab does not ${what}`,
    advice: `Use the tools of the database, and see the effect with \`replab watch -c ${cluster}\`.`,
  });
}

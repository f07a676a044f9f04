import { count, messageOf } from '../../../lib/text.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { growingPause } from '../../../cluster/os/growing-pause.ts';
import type { Methods } from '../../../cluster/control/message.ts';
import { pollUntil, within } from '../../../cluster/os/poll.ts';
import type {
  ByPart,
  HeldVersions,
  PartKey,
  QuorumControl,
  VersionIds,
} from '../../../cluster/servers/quorum-control.ts';
import { readConfiguration } from '../../../cluster/supervisor/configuration.ts';
import type { ChangeCall, OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { leaderlessSettings } from '../../../replication/leaderless/settings.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { requireRepairable } from '../refusals.ts';

/** Servers that have lost their connection need time to open it again. Behind a cut, a repair ends after that. */
const reconnectMs = 8000;
/** A round of anti-entropy leaves out a node that has no connection yet, so the rounds are repeated. */
const roundPauseMs = 500;
/** After this time without progress, the repair asks again which versions the servers have. */
const relistMs = 3000;
/** A server has this long to list its versions, and to make progress if no fault cuts it off. */
const patienceMs = 60_000;

interface RepairedServer {
  readonly id: NodeId;
  readonly control: QuorumControl;
  readonly peers: readonly NodeId[];
}

/**
 * Lets the servers run their own anti-entropy, until each has the versions that its peers had when the repair began. So
 * it also ends while clients write.
 */
export async function repairServers(
  dependencies: OperatorDependencies,
  named: readonly NodeId[],
  call: ChangeCall,
): Promise<Methods['repair']['result']> {
  const { running, skipped } = requireRepairable(dependencies, named);
  const event = dependencies.events.append(null, 'repair', { nodes: named.join() || 'all' });
  const isChosen = (id: NodeId): boolean => named.length === 0 || named.includes(id);
  const servers = running.map((id) => ({
    id,
    control: dependencies.roster.requireNode(id).process!.control as QuorumControl,
    peers: running.filter((other) => other !== id && (isChosen(id) || isChosen(other))),
  }));
  const repair = new ServerRepair(dependencies, servers, call);
  try {
    return { changed: true, event, nodes: await repair.run(), skipped };
  } finally {
    await repair.end();
  }
}

class ServerRepair {
  readonly #dependencies: OperatorDependencies;
  readonly #servers: readonly RepairedServer[];
  readonly #call: ChangeCall;
  readonly #ended = new AbortController();
  /** The keys that each server was seen to lack. */
  readonly #lacked: ReadonlyMap<NodeId, Map<string, PartKey>>;
  #rounds: readonly Promise<unknown>[] = [];

  constructor(dependencies: OperatorDependencies, servers: readonly RepairedServer[], call: ChangeCall) {
    [this.#dependencies, this.#servers, this.#call] = [dependencies, servers, call];
    this.#lacked = new Map(servers.map(({ id }) => [id, new Map()]));
  }

  async run(): Promise<Methods['repair']['result']['nodes']> {
    let wanted = await this.#listWanted();
    let left = await this.#countLacking(wanted);
    if (left.some(Boolean)) this.#begin();
    const { options } = readConfiguration(this.#dependencies);
    const stallMs =
      reconnectMs + leaderlessSettings(options, this.#dependencies.spec.nodes).electionTimeoutMs;
    let [progressMs, listedMs] = [performance.now(), performance.now()];
    const isDone = async (): Promise<boolean> => {
      const late = this.#servers[left.findIndex(Boolean)];
      if (late === undefined) return true;
      this.#call.refuseIfEnded();
      this.#call.item({ progress: `${late.id} lacks versions of ${count(left.find(Boolean)!, 'key')}` });
      if (performance.now() - progressMs > (this.#findCutPeer(late.id) === undefined ? patienceMs : stallMs))
        throw this.#fail(late.id, `${late.id} does not get the versions that it lacks`);
      // A purge, or the limit of a history, can remove a wanted version from all nodes.
      if (performance.now() - Math.max(progressMs, listedMs) > relistMs)
        [wanted, listedMs] = [await this.#listWanted(), performance.now()];
      const before = left;
      left = await this.#countLacking(wanted);
      if (left.some((now, i) => now < before[i]!)) progressMs = performance.now();
      return !left.some(Boolean);
    };
    await pollUntil(isDone, { pauseMs: growingPause(10) });
    await this.#refuseDivergence();
    // A key that has vanished from all nodes was not copied.
    return Array.from(this.#lacked, ([id, keys], i) => ({
      id,
      keysCopied: [...keys.values()].filter(([part, key]) => wanted[i]!.get(part)?.has(key)).length,
    }));
  }

  async end(): Promise<void> {
    this.#ended.abort();
    await Promise.all(this.#rounds);
  }

  #listHeld(): Promise<readonly ByPart<HeldVersions>[]> {
    return Promise.all(this.#servers.map((one) => this.#ask(one, one.control.listVersions())));
  }

  /** For each server, the versions of its peers. */
  async #listWanted(): Promise<readonly VersionIds[]> {
    const all = await this.#listHeld();
    return this.#servers.map(({ peers }) =>
      joinIds(all.filter((_, i) => peers.includes(this.#servers[i]!.id))),
    );
  }

  /** Waits for the answer of each server. A round of probes is not enough, because it omits the servers that are slow. */
  async #refuseDivergence(): Promise<void> {
    const { spec } = this.#dependencies;
    const fail = (detail: string): ReplabError =>
      new ReplabError('not-repaired', { cluster: spec.name, detail, isDiverged: true });
    for (const server of this.#servers) {
      const { divergence } = await this.#ask(server, server.control.findDivergence());
      if (divergence !== null) throw fail(`${server.id} ${divergence}`);
    }
    const held = await this.#listHeld();
    for (const [i, { id, peers }] of this.#servers.entries())
      for (const [j, { id: other }] of this.#servers.slice(0, i).entries())
        if (peers.includes(other) && differUnderOneId(held[i]!, held[j]!))
          throw fail(`${other} and ${id} have different values under one version of a key`);
  }

  #begin(): void {
    const { signal } = this.#ended;
    // The counts show whether the rounds work, so their errors only go to the log.
    const runRound = ({ control, peers }: RepairedServer): Promise<void> =>
      control
        .pushTo(peers, signal)
        .catch((error: unknown) => void (signal.aborted || console.error(messageOf(error))));
    this.#rounds = this.#servers.map((server) =>
      pollUntil(() => runRound(server), { pauseMs: roundPauseMs, signal }).catch(() => {}),
    );
  }

  #countLacking(wanted: readonly VersionIds[]): Promise<readonly number[]> {
    return Promise.all(
      this.#servers.map(async (server, i) => {
        const { keys, hasCatalog } = await this.#ask(server, server.control.findLacking(wanted[i]!));
        for (const key of keys) this.#lacked.get(server.id)!.set(key.join('\n'), key);
        return keys.length + Number(!hasCatalog);
      }),
    );
  }

  /** A paused server would never answer, so the state of the node ends the wait too. */
  async #ask<T extends object>({ id }: RepairedServer, asked: Promise<T>): Promise<T> {
    const endMs = performance.now() + patienceMs;
    const answer = asked.catch((error: unknown) => {
      throw this.#fail(id, `${id} did not show its versions: ${messageOf(error)}`);
    });
    for (;;) {
      const found = await within(answer, 200);
      if (found !== null) return found;
      this.#call.refuseIfEnded();
      if (this.#dependencies.roster.requireNode(id).state !== 'running' || performance.now() > endMs)
        throw this.#fail(id, `${id} did not show its versions`);
    }
  }

  #findCutPeer(node: NodeId): NodeId | undefined {
    const { peers } = this.#servers.find(({ id }) => id === node) ?? {};
    return peers?.find((other) => !this.#dependencies.faults.linksPass(node, other));
  }

  #fail(awaited: NodeId, detail: string): ReplabError {
    const { spec } = this.#dependencies;
    const asker = this.#findCutPeer(awaited);
    return new ReplabError('not-repaired', { cluster: spec.name, awaited, detail, ...(asker && { asker }) });
  }
}

/** A client can choose the id of a version. Anti-entropy compares only the ids, so it never ends such a difference. */
export function differUnderOneId(one: ByPart<HeldVersions>, other: ByPart<HeldVersions>): boolean {
  for (const [part, keys] of one)
    for (const [key, { ids, hashes }] of keys) {
      const theirs = other.get(part)?.get(key);
      if (theirs?.ids.some((id, i) => ids.includes(id) && hashes[ids.indexOf(id)] !== theirs.hashes[i]))
        return true;
    }
  return false;
}

function joinIds(all: readonly ByPart<HeldVersions>[]): VersionIds {
  const parts = new Map<string, Map<string, readonly string[]>>();
  for (const [name, keys] of all.flatMap((one) => [...one])) {
    const joined = parts.getOrInsert(name, new Map());
    for (const [key, { ids }] of keys) joined.set(key, [...new Set([...(joined.get(key) ?? []), ...ids])]);
  }
  return parts;
}

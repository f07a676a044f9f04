/**
 * Selectors let a command name nodes by their role or region. If n1 leads n2 and n3, then `@leader` is n1, `@followers` is n2
 * and n3, `@follower.0` is n2, and `partition @leader/@followers` becomes `partition n1/n2,n3`.
 *
 * Roles come from a fresh snapshot of the cluster. The role of a *silent* node, which runs but has missed its probe, is
 * unknown. So `snapshotToSelect` first waits for the silent nodes that the selector may match.
 */
import { regionNames } from '../../model/regions.ts';
import { ofShard, shardCount } from '../../model/shard-view.ts';
import { listSilent, listSilentWriters, type NodeView, type Snapshot } from '../../model/snapshot.ts';
import { ReplabError } from '../control/errors/errors.ts';
import type { ChoiceRng } from '../../lib/choice-rng.ts';
import { closestWord, didYouMean } from '../../lib/closest-word.ts';
import { findMode, replicationModes } from '../../replication/modes.ts';
import { compareNodes, isNodeId, type NodeId } from '../../replication/node-id.ts';
import { waitForSilentNodes } from './await-answers.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import { isGivenUp } from './slowed-nodes.ts';

export interface SelectOptions {
  /** The random choices of the command. The command shows afterwards which node `@random` was. */
  readonly rng: ChoiceRng;
  /** Decides which nodes `@random` may choose. If left out, it chooses among the nodes that run. */
  among?(node: NodeView): boolean;
}

type PickNodes = (snapshot: Snapshot, options: SelectOptions) => readonly NodeId[];

/** Selectors that mean the same in every mode. `rng` never draws a node twice, so `kill @random,@random` kills two. */
const selectors: Readonly<Record<string, { readonly means: string; readonly pick: PickNodes }>> = {
  '@all': { means: 'every node', pick: ({ nodes }) => nodes.map(({ id }) => id) },
  '@random': {
    means: 'one random node that runs; the answer shows which one',
    pick: ({ nodes }, { rng, among = isRunning }) =>
      rng.draw(
        '@random',
        nodes.filter(among).map(({ id }) => id),
      ),
  },
};

/** The selectors for the roles of all modes. The supervisor says which nodes have a role now. */
const roleSelectors: Readonly<Record<string, string>> = Object.fromEntries(
  replicationModes.flatMap(({ roles }) => Object.entries(roles).map(([name, means]) => [`@${name}`, means])),
);

const ofRegion = /^@region:([a-z][a-z0-9-]*)$/;

/** Splits `@follower.1` or `@follower.random`, which is one of the nodes that have a role. `@follower` is `@follower.0`. */
function splitOneOfRole(name: string): readonly [role: string | undefined, which: string | undefined] {
  if (name === '@follower') return ['follower', '0'];
  const [, role, which] = /^@([a-z]+)\.(\d{1,4}|random)$/.exec(name) ?? [];
  return [role, which];
}

/** The forms of selectors, each with its meaning. */
export const selectorForms: readonly (readonly [string, string])[] = [
  ['n2', 'a node'],
  ['n1,n2', 'several nodes'],
  ...Object.entries(roleSelectors),
  ['@follower.0', 'the first follower; every role can have a number'],
  ['@follower.random', 'one random follower; the answer shows which one'],
  ...Object.entries(selectors).map(([name, { means }]): readonly [string, string] => [name, means]),
  ['@leader:1', 'the leader of shard 1; every selector can name a shard'],
  ['@region:eu', 'every node in the region eu; `eu` is the same'],
];

/** The forms that can match a node in a cluster with this mode, now or later. */
export function selectorFormsIn(mode: string): typeof selectorForms {
  return selectorForms.filter(([word]) => !isForeignRole(word, mode));
}

/** The selectors whose names do not depend on the cluster. */
export const selectorNames: readonly string[] = [
  ...Object.keys(roleSelectors),
  '@follower.random',
  ...Object.keys(selectors),
];

/**
 * A whole word in a list of nodes, such as `leader` and `eu` in `leader/eu,n3`. The lookarounds, in their order:
 * - the word begins the text or follows a separator (`,` `/` `:`), but is not the name in `@region:eu`;
 * - it is not the keyword of the partition `bridge:n2`, even if a region has this name;
 * - it ends the text or precedes a separator, so `client` in `client@eu` is no match.
 */
const bareWords = /(?<![^,/:]|@region:)(?!bridge:)[a-z][a-z0-9.-]*(?![^,/:])/g;

/**
 * Adds the `@` that users may leave out: `leader/eu,n3` becomes `@leader/@region:eu,n3`. The name of a region comes
 * first, so that a new role cannot change the meaning of a command line that names a region.
 */
export function markSelectors(text: string, regions: readonly string[]): string {
  return text.replaceAll(bareWords, (word) => {
    if (regions.includes(word)) return `@region:${word}`;
    return pickOf(`@${word}`) === undefined ? word : `@${word}`;
  });
}

/** A fresh snapshot for the selectors in these arguments. It waits for the silent nodes that they may match. */
export async function snapshotToSelect(
  words: readonly (string | null)[],
  cluster: ClusterConnection,
): Promise<Snapshot> {
  const marked = markSelectors(words.join(), regionNames(cluster.spec.regions));
  const names = marked.match(/@[a-z]+(?:\.[a-z0-9]+)?/g) ?? [];
  const beganMs = performance.now();
  const snapshot = await waitForSilentNodes(cluster, (current) =>
    names.flatMap((name) => listAwaited(name, current, performance.now() - beganMs)),
  );

  for (const name of new Set(names))
    for (const { id } of listSilentCandidates(name, snapshot))
      cluster.warn?.(`${id} has a slow disk and has not answered, so ${name} leaves it out.`);
  return snapshot;
}

/** The silent nodes that the selector `name` still waits for. If it has no match yet, these are all that may match. */
function listAwaited(name: string, snapshot: Snapshot, waitedMs: number): readonly NodeView[] {
  const silent = listSilentCandidates(name, snapshot);
  const [role = name.slice(1), which] = splitOneOfRole(name);
  const neededRole = ofSides.test(name) ? 'leader' : role;
  const index = Number(which) || 0;
  const hasMatch = snapshot.health.shards.every(({ roles }) => roles[neededRole]?.[index] !== undefined);
  if (!hasMatch) return silent;

  // The selector has a match already, so it waits only briefly for a node with a slow disk, which may never answer.
  return silent.filter((node) => !isGivenUp(node, snapshot, { waitedMs, wouldFail: false }));
}

/** The selectors that depend only on which nodes take writes. */
const ofWriters = /^@(leaders?|minority|majority)$/;
/** `@minority` is the leader's side of a partition. Both match the right nodes only if the leader is known. */
const ofSides = /^@(minority|majority)$/;

/** The silent nodes that the selector may match once they answer. */
function listSilentCandidates(name: string, snapshot: Snapshot): readonly NodeView[] {
  const [role, which] = splitOneOfRole(name);
  if (role === undefined && !Object.hasOwn(roleSelectors, name)) return [];
  const writers = listSilentWriters(snapshot);
  if (ofWriters.test(name)) return writers;

  // A node that took writes before it fell silent is no follower.
  const silent = listSilent(snapshot).filter(
    (node) => !(name.startsWith('@follower') && writers.includes(node)),
  );
  if (role === undefined) return silent;
  // Any follower that answers will do for `@follower.random`. `@follower.1` changes only if a silent node comes before it.
  const index = which === 'random' ? 0 : Number(which);
  const matches = snapshot.health.shards.map(({ roles }) => roles[role]?.[index]);
  return silent.filter(({ id }) =>
    matches.some((match) => match === undefined || (which !== 'random' && compareNodes(id, match) < 0)),
  );
}

/**
 * The nodes that a selector matches in this snapshot, by ordinal, each once. Throws `no-such-node` for an unknown node,
 * `selector-empty` if no node matches now, and `usage` for a word that is no selector.
 */
export function selectNodes(
  words: readonly string[],
  snapshot: Snapshot,
  options: SelectOptions,
): readonly NodeId[] {
  const nodes = words
    .flatMap((word) => word.split(','))
    .flatMap((word) => selectOne(word, snapshot, options));
  return [...new Set(nodes)].toSorted(compareNodes);
}

/** Works like `selectNodes`, for commands that take exactly one node. */
export function selectNode(selector: string, snapshot: Snapshot, options: SelectOptions): NodeId {
  const [node, ...more] = selectNodes([selector], snapshot, options);
  if (more.length > 0) {
    throw new ReplabError('usage', {
      message: `${selector} matches several nodes, but this command takes one.`,
    });
  }
  return node!;
}

/** Replaces every `@…` in a text by the nodes that it matches: `@leader/@followers` becomes `n1/n2,n3`. */
export function expandSelectors(text: string, snapshot: Snapshot, options: SelectOptions): string {
  // An `@` directly after a word is no selector: `client@eu` is an endpoint.
  return text.replaceAll(
    /(?<![a-z0-9])@(?:region:[a-z0-9-]+|[a-z]+(?:\.[a-z0-9]+)?(?::\d+(?![a-z0-9]))?)/g,
    (word) => selectOne(word, snapshot, options).join(','),
  );
}

function isRunning({ state }: NodeView): boolean {
  return state === 'running';
}

function selectOne(word: string, snapshot: Snapshot, options: SelectOptions): readonly NodeId[] {
  const ids = snapshot.nodes.map((node) => node.id);
  if (ids.includes(word)) return [word];
  if (isNodeId(word)) {
    throw new ReplabError('no-such-node', { node: word, nodes: ids.join(', '), cluster: snapshot.cluster });
  }
  const selector = markSelectors(word, regionsOf(snapshot));
  const { name, shard } = splitShard(selector);
  const found = pickOf(name)?.(ofShard(snapshot, checkedShard(shard, snapshot)), options);
  if (found === undefined) throw new ReplabError('usage', { message: describeUnknown(word, ids) });
  if (found.length === 0) {
    refuseForeignRole(name, snapshot);
    throw new ReplabError('selector-empty', {
      selector,
      roles: observedRoles(snapshot),
      cluster: snapshot.cluster,
    });
  }
  return found;
}

/** Suggests what the user meant. Only without a guess does it list all nodes and selectors. */
function describeUnknown(word: string, ids: readonly NodeId[]): string {
  const parts = word.trim().split(/\s+/);
  const meant = parts.every((part) => ids.includes(part))
    ? parts.join(',')
    : (closestWord(word, [...ids, ...selectorNames]) ?? closestWord(`@${word}`, selectorNames));
  const quoted = JSON.stringify(word);
  if (meant !== null) return `${quoted} is neither a node nor a selector.${didYouMean(meant)}`;
  return `${quoted} is neither a node (${ids.join(', ')}) nor a selector (${[...selectorNames, '@region:NAME'].join(', ')}).`;
}

/** Throws for a role of another mode, because such a selector will never match. */
function refuseForeignRole(name: string, { cluster, mode }: Snapshot): void {
  if (!isForeignRole(name, mode)) return;
  const roles = rolesIn(mode).map((role) => `@${role}`);
  const detail = `The mode ${mode} has no ${name}; it has ${roles.join(', ')}`;
  throw new ReplabError('unsupported', { cluster, detail, advice: 'Name a node, or one of these roles.' });
}

function isForeignRole(selector: string, mode: string): boolean {
  const { name } = splitShard(selector);
  const isRole = (role: string): boolean => name === `@${role}` || name.startsWith(`@${role}.`);
  return !rolesIn(mode).some(isRole) && Object.keys(roleSelectors).some((known) => isRole(known.slice(1)));
}

function rolesIn(mode: string): readonly string[] {
  return Object.keys(findMode(mode)?.roles ?? {});
}

/** True if the selector names a shard. */
export function namesShard(selector: string): boolean {
  return ofShardPattern.test(selector);
}

const ofShardPattern = /^(@?[a-z.0-9]+):(\d{1,4})$/;

/** `@leader:1` is `@leader` in shard 1. */
function splitShard(word: string): { readonly name: string; readonly shard: number } {
  const [, name = word, shard = '0'] = ofShardPattern.exec(word) ?? [];
  return { name, shard: Number(shard) };
}

/** The function that finds the nodes of a selector without its shard; undefined if the word is no selector. */
function pickOf(word: string): PickNodes | undefined {
  const [, region] = ofRegion.exec(word) ?? [];
  if (region !== undefined) return (snapshot) => listNodesInRegion(region, snapshot);
  if (Object.hasOwn(selectors, word)) return selectors[word]!.pick;
  const [role = '', which = ''] = splitOneOfRole(word);
  if (role === '' && Object.hasOwn(roleSelectors, word))
    return (snapshot) => rolesOf(snapshot)[word.slice(1)] ?? [];
  if (!Object.hasOwn(roleSelectors, `@${role}`)) return undefined;
  return (snapshot, { rng }) => {
    const nodes = rolesOf(snapshot)[role] ?? [];
    return which === 'random' ? rng.draw(word, nodes) : nodes.slice(Number(which)).slice(0, 1);
  };
}

/** The nodes of each role, in the only shard that the snapshot shows. */
function rolesOf({ health }: Snapshot): Readonly<Record<string, readonly NodeId[]>> {
  return health.shards[0]!.roles;
}

/** All nodes of a region, also those that do not run, because a fault of the region affects all of them. */
function listNodesInRegion(region: string, snapshot: Snapshot): readonly NodeId[] {
  const { nodes, cluster } = snapshot;
  const regions = regionsOf(snapshot);
  if (!regions.includes(region)) {
    throw new ReplabError('no-such-region', { cluster, region, regions: regions.join(', ') });
  }
  return nodes.filter((node) => node.region === region).map(({ id }) => id);
}

function regionsOf({ nodes }: Snapshot): readonly string[] {
  return Object.keys(nodes[0]?.address.clientAt ?? {});
}

/** The observed roles for the text of an error: `n1 leader, n2 follower, n3 killed`. */
export function observedRoles(snapshot: Snapshot): string {
  return snapshot.nodes.map((node) => `${node.id} ${roleOrState(node)}`).join(', ');
}

function roleOrState({ role, state }: NodeView): string {
  return state === 'running' && role !== null ? role : state;
}

/** The selector for the node that takes the writes of a shard, for completion. */
export function leaderSelector(shard: number): { readonly word: string; readonly means: string } {
  return { word: `@leader:${shard}`, means: `the leader of shard ${shard}` };
}

/** Throws `no-such-shard` if the cluster has fewer shards. */
export function checkedShard(shard: number, snapshot: Snapshot): number {
  const shards = shardCount(snapshot);
  if (shard < shards) return shard;
  throw new ReplabError('no-such-shard', { cluster: snapshot.cluster, shard, shards });
}

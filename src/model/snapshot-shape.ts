import { assert } from '../lib/assert.ts';
import { objectShape, scalar, type ScalarType, type ValueShape } from '../lib/shape.ts';
import { allModes, replicationModes } from '../replication/modes.ts';
import {
  conflictHandlings,
  healthTopics,
  type ConflictReport,
  type Comparison,
  type HealthFinding,
  type ModeFields,
  type HealthNote,
} from '../replication/status/observer.ts';
import type {
  AddressView,
  FaultView,
  HealthView,
  HitView,
  LinkView,
  NodeView,
  ReplicaView,
  ShardHealth,
  Snapshot,
} from './snapshot.ts';
import { noAddressConnections } from './address.ts';

/** A shape for each field of `T`, and for no other. If a field is missing on one side, the code does not compile. */
type Fields<T> = Readonly<Record<keyof T, ValueShape>>;

const [text, number] = [scalar('string'), scalar('number')];
const optionalText: ValueShape = { kind: 'scalar', type: 'string', isOptional: true };
const level = scalar('string', ['good', 'caution', 'bad'] satisfies HealthFinding['level'][]);
const contents = scalar('string', ['equal', 'behind', 'forked', 'diverged', 'unknown']);

const replica: Fields<ReplicaView> = {
  role: text,
  behind: number,
  troubles: text,
  keys: number,
  suspects: text,
  stopped: text,
  pending: number,
};

const node: Omit<Fields<NodeView>, keyof ReplicaView | 'replicas'> = {
  id: text,
  state: scalar('string', ['starting', 'running', 'paused', 'stopped', 'killed', 'unknown']),
  pid: number,
  region: text,
  disk: number,
  boot: number,
  endedBy: text,
  seenMs: number,
  busyMs: number,
  isSilent: { kind: 'scalar', type: 'boolean', isOptional: true },
  probeError: text,
  address: objectShape({
    client: text,
    direct: text,
    clientAt: { kind: 'record', of: text },
    sentinel: optionalText,
  } satisfies Fields<NodeView['address']>),
  memory: number,
  clockErrorMs: number,
  waiting: objectShape({ requests: number, oldestMs: number }),
  dropped: number,
};

const link: Fields<LinkView> = {
  from: text,
  to: text,
  state: scalar('string', ['ok', 'slow', 'held', 'reset']),
  latencyMs: number,
  delayMs: number,
  roundTripMs: number,
  faults: text,
  held: objectShape({ forward: number, back: number }),
  connections: number,
  bytes: number,
  frames: number,
};

const hit: Fields<HitView> = {
  byClass: { kind: 'record', of: number },
  payload: number,
  bytes: number,
  connections: number,
  counts: { kind: 'record', of: number },
};

/** A fault has only the parameters of its kind, so all but `kind` are optional. */
const faultParams: Readonly<Record<string, ValueShape>> = {
  kind: text,
  ...optionalFields('string', 'node from to groups preset target lanes classes trouble effect match ending'),
  ...optionalFields('number', 'delayMs jitterMs bytesPerSecond loss duplicate reorder perS slowMs nth'),
  ...optionalFields('number', 'offsetMs driftPercent monotonicDriftPercent'),
  ...optionalFields('boolean', 'reset both pipeline'),
  delay: {
    kind: 'object',
    fields: { maxMs: number, ...optionalFields('boolean', 'ignoresRetry') },
    isOptional: true,
  },
  latency: { kind: 'object', fields: { name: text, scale: number }, isOptional: true },
  links: { kind: 'object', fields: { from: text, to: text, delayMs: number, only: text }, isOptional: true },
};

function optionalFields(type: ScalarType, names: string): Readonly<Record<string, ValueShape>> {
  return Object.fromEntries(
    names.split(' ').map((name) => [name, { kind: 'scalar', type, isOptional: true }]),
  );
}

const fault: Fields<FaultView> = {
  id: text,
  kind: text,
  text,
  params: { kind: 'object', fields: faultParams, isOptional: true },
  sinceMs: number,
  untilMs: number,
  hit: objectShape(hit),
  lag: { kind: 'object', fields: { by: text, nodes: text }, isOptional: true },
  trap: {
    kind: 'object',
    fields: {
      passed: number,
      ...optionalFields('string', 'delayEndedBy'),
      fired: objectShape({ statement: text, tables: text, node: text }),
      unread: objectShape({
        reason: text,
        connections: number,
        isBug: { kind: 'scalar', type: 'boolean', isOptional: true },
      }),
    },
    isOptional: true,
  },
};

const note: Fields<HealthNote> = {
  text,
  topic: { kind: 'scalar', type: 'string', values: healthTopics, isOptional: true },
  brief: optionalText,
  isRoutine: { kind: 'scalar', type: 'boolean', isOptional: true },
  lostAtLeast: { kind: 'scalar', type: 'number', isOptional: true },
};

const comparison: Fields<Comparison> = {
  result: scalar('string', ['same', 'diverged']),
  at: number,
  ageMs: number,
};

const conflicts: Fields<ConflictReport> = {
  handling: scalar('string', conflictHandlings),
  policy: text,
  found: { kind: 'record', of: number },
  lostAtLeast: number,
};

const shard: Fields<ShardHealth> = {
  shard: number,
  level,
  summary: text,
  findings: objectShape({
    level,
    node: text,
    ...note,
    next: text,
    kind: text,
    outage: optionalText,
    reason: optionalText,
    manualFix: optionalText,
  } satisfies Fields<HealthFinding>),
  contents,
  compared: { kind: 'record', of: objectShape(comparison), isOptional: true },
  soleCopies: { kind: 'record', of: number, isOptional: true },
  conflicts: { kind: 'object', fields: conflicts, isOptional: true },
  difference: text,
  differenceAt: optionalText,
  isUnaudited: { kind: 'scalar', type: 'boolean', isOptional: true },
  fingerprint: text,
  writers: text,
  silentWriters: optionalText,
  lastWriter: text,
  writes: number,
  roles: { kind: 'record', of: text },
};

const health: Fields<HealthView> = {
  level,
  summary: text,
  facts: { kind: 'record', of: text },
  notes: text,
  noteDetails: objectShape(note),
  shards: objectShape(shard),
};

const addresses = objectShape({ shard: number, region: text, address: text } satisfies Fields<AddressView>);

const own: Omit<Fields<Snapshot>, 'nodes'> = {
  schema: scalar('string', ['replab.snapshot/1']),
  cluster: text,
  mode: text,
  engine: text,
  seq: number,
  tMs: number,
  phase: scalar('string', ['starting', 'ready', 'stopping']),
  events: number,
  options: { kind: 'record', of: text },
  address: text,
  addresses,
  replicaAddresses: addresses,
  addressBehaviour: text,
  replicaAddressBehaviour: text,
  addressConnections: objectShape(
    Object.fromEntries(Object.keys(noAddressConnections).map((name) => [name, number])),
  ),
  links: objectShape(link),
  faults: objectShape(fault),
  divergence: objectShape({ state: contents }),
  health: objectShape(health),
};

/** Stands for all modes, to check an expression before its cluster is known. */
export const anyMode = 'any';

/**
 * The shape of a snapshot in a mode. `expect` checks the paths of its expression against it, so that a typing error is
 * an error, and not a condition that is always true. `ofEngine`: the fields of a real engine, which add to the mode's.
 */
export function snapshotShape(
  mode: string,
  ofEngine: ModeFields | null = null,
): ValueShape & { readonly kind: 'object' } {
  const modes = [
    ...(mode === anyMode ? replicationModes : allModes.filter(({ name }) => mode === name)),
    ...(ofEngine === null ? [] : [{ fields: ofEngine }]),
  ];
  const ofReplicas = modes.flatMap(({ fields }) =>
    fields.replica.map((field) => [field.name, field.shape] as const),
  );
  // A node that runs the user's program may report any role.
  const hasFixedRoles = replicationModes.some(({ name }) => name === mode);
  const role = hasFixedRoles ? scalar('string', ['leader', 'follower', 'replica']) : text;
  const replicaFields = { ...replica, role, ...Object.fromEntries(ofReplicas) };
  const ofCluster = Object.fromEntries(modes.flatMap(({ fields }) => Object.entries(fields.cluster)));
  const taken = [
    ...ofReplicas
      .map(([name]) => name)
      .filter((name) => name in node || name === 'shard' || name === 'replicas'),
    ...Object.keys(ofCluster).filter((name) => name in own || name === 'nodes'),
  ];
  assert(taken.length === 0, 'no field of a mode has the name of a common one', { taken: taken.join() });
  const replicas = objectShape({ ...replicaFields, shard: number });
  return {
    kind: 'object',
    fields: { ...own, ...ofCluster, nodes: objectShape({ ...node, ...replicaFields, replicas }) },
  };
}

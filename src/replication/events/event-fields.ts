/**
 * Every event, with its fields. Event logs and recordings store them, so a name or a field that replab reads is never
 * renamed. A field is optional if some engine or some stored event lacks it. Epochs and positions are text,
 * such as `4@n2/120`, and a list is one text with commas or blanks. `field-types.ts` explains the notation of the
 * types.
 */
import type { FieldTypes } from './field-types.ts';

/** In an event that ends or replaces faults: the messages that these had held back, delayed or dropped. */
const held = { heldFrames: 'number?', heldBytes: 'number?' } as const;

/** `text` is the fault as a command. `replaced` has the ids of the faults that it ends. */
const faultStart = {
  id: 'string',
  text: 'string',
  links: 'number?',
  connections: 'number?',
  forMs: 'number?',
  replaced: 'string?',
  ...held,
} as const;

/** `unhit` has the ids of the faults that had no effect. */
const faultEnd = { ids: 'string', unhit: 'string?', ...held } as const;

export const faultStartFields = {
  partition: faultStart,
  cut: faultStart,
  isolate: faultStart,
  link: faultStart,
  lag: faultStart,
  trap: faultStart,
  skew: faultStart,
  limit: faultStart,
  disk: faultStart,
} as const;

export const faultFields = {
  ...faultStartFields,
  healed: faultEnd,
  expired: faultEnd,
  'trap-fired': {
    id: 'string',
    effect: 'lose-request|lose-reply|hang',
    statement: 'string',
    tables: 'string?',
    isDelay: 'boolean?',
  },
  'unread-traffic': { reason: 'string', isBug: 'boolean?' },
} as const;

/** The events of the supervisor and of processes, which every mode has. */
export const clusterFields = {
  up: { nodes: 'number', mode: 'string', kept: 'boolean?', recorded: 'boolean?' },
  ready: {},
  'not-caught-up': { reason: 'string' },
  down: { keep: 'boolean?' },
  /** `tookMs`: for how long before this event the nodes may have been stopped for it. */
  'baseline-saved': { tookMs: 'number?' },
  /** A reset `inPlace` restarts no node, and each keeps its role. */
  reset: { baseline: 'boolean?', inPlace: 'boolean?' },
  'address-set': { behaviour: 'string' },
  'replica-address-set': { behaviour: 'string' },
  reaped: { processes: 'number' },
  'state-lost': {},
  'proxy-ended': { reason: 'string' },
  'links-verified': { links: 'number', connections: 'number', direct: 'number|null' },
  /** The fields are the changed settings. */
  set: {},
  'settings-failed': { reason: 'string' },
  'load-started': {
    id: 'string',
    workload: 'string',
    clients: 'number',
    rate: 'number|max?',
    read: 'string?',
    seed: 'number?',
  },
  /** The event also has the load's other statistics, unless the load was `lost`. */
  'load-stopped': { id: 'string', ops: 'number?', ok: 'number?', lost: 'boolean?' },
  'node-added': { nodes: 'string', region: 'string?' },
  'node-removed': { nodes: 'string', forced: 'boolean?' },
  started: { pid: 'number|null?', disk: 'string?', boot: 'number?' },
  /** `process`: only the process died, and its machine still delivers the messages in flight. */
  killed: {
    pid: 'number|null?',
    process: 'boolean?',
    lostFrames: 'number?',
    lostBytes: 'number?',
    unsyncedCommits: 'number?',
    unsyncedBytes: 'number?',
  },
  /** `rejoins`: the supervisor restarts the node, so that it can follow. */
  stopped: { code: 'number|null?', signal: 'string|null?', rejoins: 'boolean?' },
  exited: { code: 'number|null?', signal: 'string|null?', reason: 'string|null?' },
  'shut-down': { by: 'string', why: 'string' },
  paused: { forMs: 'number?' },
  resumed: {},
  wiped: { disk: 'string?' },
  'disk-saved': { name: 'string', bytes: 'number', frozenMs: 'number' },
  'disk-restored': { name: 'string', disk: 'string', bytes: 'number' },
  recovered: { reason: 'string' },
  /** The user's program has broken the protocol, and runs on. */
  'program-mistake': { reason: 'string' },
  'send-dropped': { to: 'string', lane: 'string' },
  suspected: { node: 'string', epoch: 'string?', silentMs: 'number?' },
  unsuspected: { node: 'string' },
  /** The node's data differ from those of others after the same writes. It has no node if replab cannot tell which differs. */
  diverged: {},
  'write-unknown': { at: 'string|null', code: 'string', copies: 'number|null' },
} as const;

/** Changes of roles in a single-leader cluster, and within a region of a multi-leader one. */
export const leadershipFields = {
  /** The order to take over. `promoted` or `promote-failed` follows. */
  promote: { epoch: 'string?', force: 'boolean?', handover: 'boolean?' },
  /** `heldMs` is the time in which a switchover of servers refused writes. */
  'promote-failed': { why: 'string', heldMs: 'number?' },
  /** Only built-in nodes have `at`. */
  promoted: { epoch: 'string', at: 'string?', after: 'string?', handover: 'boolean?', heldMs: 'number?' },
  'stepped-down': { epoch: 'string?', why: 'string?', for: 'string?' },
  /** `by` is absent if the node has found its leader itself. */
  following: { leader: 'string', epoch: 'string?', by: 'string?' },
  'follow-failed': { reason: 'string' },
  /** The three phases of an automatic failover have ended, each after `ms`. */
  'failover-detected': { leader: 'string|null', epoch: 'string?', ms: 'number' },
  'failover-chosen': { epoch: 'string', from: 'string', by: 'string', votes: 'number|null', ms: 'number' },
  'failover-reconfigured': { epoch: 'string', followers: 'string', ms: 'number' },
  voted: { for: 'string', epoch: 'string' },
  'lease-lapsed': { epoch: 'string' },
  'lease-renewed': { epoch: 'string' },
  'split-brain-seen': { other: 'string' },
  'safety-catch': { catch: 'string', other: 'string', stops: 'string' },
  'writes-held': { at: 'string', forMs: 'number' },
  'writes-resumed': { waited: 'number' },
  members: { change: 'added|joined|removed|disk-added|disk-removed', node: 'string', at: 'string' },
  designated: { node: 'string', instead: 'string|null', at: 'string' },
  'sync-lost': { at: 'string', sync: 'string', then: 'string' },
  'sync-degraded': { at: 'string?', gtid: 'string?' },
  'sync-restored': { at: 'string?', gtid: 'string?' },
} as const;

/** The log of a leader on its way to the followers. */
export const logFields = {
  /** Besides `at`, the event has a field for each setting. */
  config: { at: 'string' },
  /** A built-in leader names its `follower` and a position. A Redis replica names its leader, and the kind of `resync`. */
  subscribed: { from: 'string|null', follower: 'string?', resync: 'full|partial?' },
  /** The leader's entries do not form a valid log, because its disk is damaged. The follower took none of them. */
  'entries-refused': { from: 'string|null', after: 'string', why: 'string' },
  /** Only built-in nodes have `at`. Without it, `reason` is a whole clause, and says where the server has halted. */
  halted: { at: 'string?', reason: 'string' },
  skipped: { at: 'string?', from: 'string?', reason: 'string?' },
  /** `errant` has the GTIDs that the node has lost. `asFollower`: a client wrote some of them on it while it followed. */
  rewound: {
    to: 'string?',
    entries: 'number?',
    from: 'string?',
    by: 'string?',
    ms: 'number?',
    errant: 'string?',
    asFollower: 'boolean?',
  },
  /** `entry` is the kind of an entry without a `key`. */
  discarded: {
    at: 'string',
    key: 'string|null',
    by: 'string|null?',
    entry: 'string|null?',
    acknowledged: 'boolean|null?',
  },
  /** Without `entries` of its own, the node is kept out because its leader has trimmed the log that it needs. */
  'kept-out': { after: 'string', entries: 'number' },
  /** A client has deleted a key that the leader does not have, and that a lost write may have created. */
  'deleted-absent': { key: 'string|null', hash: 'number|null', after: 'string' },
  trimmed: { to: 'string', keep: 'string' },
  'transaction-open': { forMs: 'number', order: 'string', sql: 'string' },
  'snapshot-taken': { for: 'string', at: 'string', keys: 'number', why: 'string', locking: 'boolean' },
  'snapshot-progress': { from: 'string', at: 'string', bytes: 'number', totalBytes: 'number' },
  'snapshot-installed': {
    from: 'string|null',
    at: 'string?',
    bytes: 'number|null',
    keys: 'number?',
    ms: 'number',
    unlisted: 'number?',
    warning: 'string?',
    /** Only from a database server. A built-in leader gives the reason in `snapshot-taken`. */
    why: 'string?',
  },
  'snapshot-sent': { for: 'string', at: 'string', meanwhile: 'number' },
  'snapshot-abandoned': { for: 'string', at: 'string', why: 'string' },
  'caught-up': { from: 'string', at: 'string', entries: 'number', ms: 'number' },
} as const;

export const multiLeaderFields = {
  /** `losers` are the `versions` that were discarded. `timestamps` has a time for each version, under last-write-wins. */
  conflict: {
    key: 'string',
    versions: 'string',
    resolution: 'string',
    losers: 'string?',
    timestamps: 'string?',
  },
  'handler-failed': { key: 'string', error: 'string' },
  rerouted: { origin: 'string', via: 'string' },
  'hop-limit': { change: 'string', hops: 'number' },
  'stamp-ignored': { origin: 'string', aheadMs: 'number' },
  'state-sent': { to: 'string', lacks: 'number' },
  'state-merged': { from: 'string', keys: 'number', changed: 'number' },
  salvaged: { changes: 'number', to: 'string' },
} as const;

export const leaderlessFields = {
  'hints-delivered': { home: 'string', count: 'number' },
  'hints-expired': { count: 'number' },
  repair: { nodes: 'string' },
  repaired: { from: 'string', keys: 'number', bytes: 'number' },
  'tombstones-collected': { count: 'number', checked: 'boolean' },
  'partitions-dropped': { count: 'number' },
  layout: { phase: 'copying|reading|leaving|done', members: 'string' },
} as const;

export const eventFields = {
  ...clusterFields,
  ...faultFields,
  ...leadershipFields,
  ...logFields,
  ...multiLeaderFields,
  ...leaderlessFields,
} as const satisfies Readonly<Record<string, FieldTypes>>;

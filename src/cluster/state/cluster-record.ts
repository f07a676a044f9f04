/**
 * The record of a cluster is the file `cluster.json` in its directory. It tells every command what the cluster is and how to
 * reach it: the specification, the supervisor's process and socket, the nodes with their disks, and the faults in force.
 *
 * A command kills the processes that a record names, so `readRecord` checks it first. For example, a truncated record, or one
 * copied from another cluster, is `corrupt`. Another program's `cluster.json` is `foreign`, and a later release's is `newer`.
 */
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as v from 'valibot';
import { isNewerFormat } from '../../lib/format-version.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import type { ActiveFault } from '../../faults/fault.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import { stateFileError } from '../control/errors/errors.ts';
import type { ProcessIdentity } from '../os/process-identity.ts';
import type { Configuration } from '../../replication/layout.ts';
import type { RecordingFacts } from './recording-facts.ts';
import type { Attachment } from './attachment.ts';
import {
  findWrongField,
  jsonCount,
  jsonInteger,
  jsonObject,
  jsonRecord,
  type FieldSchemas,
} from '../control/json-schemas.ts';
import type { AddressChoice } from '../../model/address.ts';

export const recordSchema = 'replab.cluster/1';

/** The formats of the files that only grow by lines. They have no header, so the record names their versions. */
export const lineFormats: readonly string[] = [
  'replab.events/1',
  'replab.recording/1',
  'replab.command-log/1',
];

/**
 * Only the holder of the directory's lock writes it, through a temporary file and a rename. It does so before it acts, so
 * that the record always names everything that may exist.
 */
export interface ClusterRecord {
  readonly schema: typeof recordSchema;
  /** The `lineFormats` of the replab that last started the cluster. Absent: all have version 1. */
  readonly formats?: readonly string[];
  readonly spec: ClusterSpec;
  /** Secret of the cluster, checked on the control socket and between nodes. It stays the same as long as the data. */
  readonly token: string;
  /** See `markOf`. Each start of kept data draws a new one, so a copy of the directory never ends the original's processes. */
  readonly mark?: string;
  /** The incarnation: an id of the data. `up` and `reset` begin new data, for which older log positions mean nothing. */
  readonly life: string;
  /** The `life` of data that the first release (f0f1354) has made. Its sessions and tokens do not name one. */
  readonly unnamedLife?: string;
  /** `kept`: the cluster was taken down with `--keep`. It has data, but no processes. */
  readonly phase: 'starting' | 'ready' | 'stopping' | 'kept';
  readonly supervisor: ProcessIdentity;
  /** The path of the control socket. */
  readonly socket: string;
  /** The faults that should be in force. */
  readonly faults: readonly ActiveFault[];
  /** The number in the next fault's id. */
  readonly nextFault: number;
  /** The highest epoch that was ever seen or used. A new leader gets a higher one. */
  readonly highestEpoch: number;
  readonly nodes: readonly NodeRecord[];
  /** The proxy's ports at which nodes reach a node's services. Kept data may contain them, so each `up` asks for them again. */
  readonly hubs?: Readonly<Record<NodeId, Readonly<Record<string, number>>>>;
  readonly address?: AddressChoice;
  /** The nodes that `node rm` has removed. Their names, and so the ids of their disks, are never used again. */
  readonly removed?: readonly NodeId[];
  /** The settings and the layout in force, in modes that have no log for them. */
  readonly configuration?: Configuration;
  /** The `life` in which the nodes have served. While it differs, the servers of a real engine start for the first time. */
  readonly servedLife?: string | undefined;
  /** The cluster has started from data that `down --keep` had kept. */
  readonly wasKept?: true;
  readonly baseline?: BaselineRecord;
  /** The leader of a real engine. */
  readonly writers?: LeaderRecord;
  /** The process that cleans up after the servers of a real engine if the supervisor dies. */
  readonly reaper?: ProcessIdentity;
  /** The server program of a real engine at the last start. */
  readonly serverProgram?: string;
  /** Its major version, such as `postgres@18`. Earlier releases did not record it. */
  readonly serverMajor?: string;
  /** The servers and their logins, if the cluster runs elsewhere. */
  readonly attached?: Attachment;
  /** The processes of loads in the background. */
  readonly loads?: readonly ProcessIdentity[];
  readonly recording?: RecordingFacts;
}

/** The data after `--init` and `--setup`, to which `reset` returns. The record names them once they are complete. */
export interface BaselineRecord {
  /** The nodes whose disks were saved, and the regions that they had. */
  readonly nodes: readonly NodeId[];
  readonly regions: Readonly<Record<NodeId, string>>;
  /** A hash of what each server cannot restore while it runs. While all match, a reset needs no restart. */
  readonly fingerprints: Readonly<Record<NodeId, string>> | null;
  /** The last `life` that began with the baseline. */
  readonly life: string;
}

/** The server of a real engine that should take the writes. It counts only for the data of `life`. */
export interface LeaderRecord {
  readonly life: string;
  readonly node: NodeId;
  readonly disk: DiskId;
  /** The servers have chosen it, and not the supervisor. */
  readonly isElected: boolean;
  /** The disks that took writes earlier, and that have not been told to follow since. */
  readonly former: readonly DiskId[];
}

export interface NodeRecord {
  readonly id: NodeId;
  readonly disk: DiskId;
  /** The latest process of this node, running or not. */
  readonly process: ProcessIdentity | null;
}

export type ReadRecord =
  | { readonly type: 'record'; readonly record: ClusterRecord }
  | { readonly type: 'missing' }
  /** A damaged record of replab. */
  | { readonly type: 'corrupt'; readonly reason: string }
  /** A file of another program. Commands must not change anything in this directory. */
  | { readonly type: 'foreign'; readonly reason: string }
  /** `version`: that of the replab that wrote it, if the record says so. */
  | { readonly type: 'newer'; readonly schema: string; readonly version: string | null };

export function newToken(): string {
  return randomBytes(16).toString('hex');
}

const incarnationBytes = 6;

export function newIncarnation(): string {
  return randomBytes(incarnationBytes).toString('hex');
}

/**
 * The mark identifies the processes of a cluster: each has `REPLAB_TOKEN=<mark>` in its environment. It is not the token,
 * and gives no access, because other tools can read environments, and these end up in bug reports.
 */
export function markOf({ token, mark }: Pick<ClusterRecord, 'token' | 'mark'>): string {
  return mark ?? hashToken(token);
}

export function newMark(): string {
  return hashToken(newToken());
}

function hashToken(token: string): string {
  return createHash('sha256').update(`replab mark ${token}`).digest('hex').slice(0, 16);
}

export function readRecord(dir: string): ReadRecord {
  let text: string;
  try {
    text = readFileSync(recordPath(dir), 'utf8');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'ENOENT' && code !== 'ENOTDIR') return { type: 'corrupt', reason: message };
    return existsSync(join(dir, 'nodes'))
      ? { type: 'corrupt', reason: 'cluster.json is missing beside the data of nodes' }
      : { type: 'missing' };
  }
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return looksLikeRecord(text)
      ? { type: 'corrupt', reason: 'cluster.json is not whole' }
      : { type: 'foreign', reason: 'Its cluster.json is not a record of replab' };
  }
  const read = parseRecord(value);
  const name = read.type === 'record' ? read.record.spec.name : null;
  return name === null || name === basename(dir)
    ? read
    : { type: 'corrupt', reason: `it is that of cluster ${name}` };
}

/** Replaces the record. When this throws `disk-full` or `state-unwritable`, the old record is unchanged. */
export function writeRecord(dir: string, record: ClusterRecord): void {
  replaceJsonFile(recordPath(dir), record, 2);
}

/** A reader finds the whole old file or the whole new one. Only one process at a time may write it. */
export function replaceJsonFile(path: string, content: object, indent = 0): void {
  try {
    writeFileSync(`${path}.new`, `${JSON.stringify(content, null, indent)}\n`, { mode: 0o600 });
    renameSync(`${path}.new`, path);
  } catch (error) {
    rmSync(`${path}.new`, { force: true });
    throw stateFileError(path, error);
  }
}

function recordPath(dir: string): string {
  return join(dir, 'cluster.json');
}

/** True for a record that was cut off, or whose blocks never reached the disk (zeros). */
function looksLikeRecord(text: string): boolean {
  const head = '{"schema":"replab.cluster/';
  const begin = text.slice(0, 100).replaceAll(/[\s\0]/g, '');
  return head.startsWith(begin) || begin.startsWith(head);
}

function parseRecord(value: unknown): ReadRecord {
  if (!v.is(v.object({ schema: v.string() }), value) || !value.schema.startsWith('replab.cluster/'))
    return { type: 'foreign', reason: 'Its cluster.json is not a record of replab' };
  const { schema } = value;
  const record = value as Partial<ClusterRecord>;
  const newer = schema === recordSchema ? findNewerFormat(record.formats) : schema;
  if (newer !== undefined)
    return { type: 'newer', schema: newer, version: record.recording?.version ?? null };

  // The first release calls the epoch `highestBallot`. It may have run the cluster again after a migration that failed.
  if (
    'highestBallot' in record &&
    v.is(jsonCount, record.highestBallot) &&
    record.highestBallot > (record.highestEpoch ?? -1)
  )
    return parseRecord({ ...record, highestEpoch: record.highestBallot });
  const wrong = findWrongField(recordFields, record);
  if (wrong !== null) return { type: 'corrupt', reason: `cluster.json lacks a proper \`${wrong}\`` };
  return { type: 'record', record: addMissingFields(record as ClusterRecord) };
}

function findNewerFormat(formats: unknown): string | undefined {
  const found = Array.isArray(formats) ? formats.filter((format) => typeof format === 'string') : [];
  return found.find((format) => lineFormats.some((known) => isNewerFormat(format, known)));
}

/** Adds fields that older versions did not write: they had one shard, and their token also identified the data. */
function addMissingFields(record: ClusterRecord): ClusterRecord {
  const { shards = 1 } = record.spec as Partial<ClusterSpec>;
  const spec = { ...record.spec, shards };
  const { life: stored } = record as Partial<ClusterRecord>;
  // An id of this length comes from `newIncarnation`, and is too short for the token's hash. So most commands need not
  // load node:crypto to compare the two.
  if (stored?.length === 2 * incarnationBytes) return { ...record, spec };
  const unnamedIncarnation = hashToken(record.token);
  const incarnation = stored ?? unnamedIncarnation;
  return {
    ...record,
    life: incarnation,
    ...(incarnation === unnamedIncarnation && { unnamedLife: unnamedIncarnation }),
    spec,
  };
}

const texts = v.array(v.string());
const secret = v.pipe(v.string(), v.minLength(16));
const instant = v.pipe(v.number(), v.finite());
const latency = v.pipe(v.number(), v.minValue(0));
/** Refuses pid 0 and negative pids, which mean process groups to kill(2), and pid 1. */
const identity = v.object({ pid: v.pipe(jsonInteger, v.minValue(2)), startTime: v.string() });

const storedSpec = v.object({
  name: v.string(),
  mode: v.string(),
  engine: v.string(),
  durability: v.string(),
  database: v.optional(v.string()),
  nodes: texts,
  shards: v.optional(jsonCount),
  options: jsonObject,
  config: v.optional(jsonRecord(v.string())),
  lagMs: v.optional(jsonCount),
  lagNode: v.optional(v.string()),
  program: v.optional(v.object({ command: v.string(), dir: v.string() })),
  regions: v.optional(v.object({ of: jsonRecord(v.string()), latencyMs: jsonRecord(jsonRecord(latency)) })),
});

export function isSpec(value: unknown): boolean {
  return v.is(storedSpec, value);
}

/**
 * Checks each field as deeply as needed, so that code which uses a valid record never throws or signals a wrong
 * process.
 */
const recordFields: FieldSchemas<ClusterRecord> = {
  schema: v.string(),
  formats: v.optional(texts),
  spec: storedSpec,
  token: secret,
  mark: v.optional(secret),
  life: v.optional(v.string()),
  unnamedLife: v.optional(v.string()),
  phase: v.picklist(['starting', 'ready', 'stopping', 'kept']),
  supervisor: identity,
  socket: v.string(),
  faults: v.array(v.object({ id: v.string(), params: jsonObject })),
  nextFault: jsonCount,
  highestEpoch: jsonCount,
  nodes: v.array(v.object({ id: v.string(), disk: jsonCount, process: v.nullable(identity) })),
  hubs: v.optional(jsonObject),
  address: v.optional(
    v.object({
      behaviour: v.optional(v.string()),
      replicaBehaviour: v.optional(v.string()),
      port: v.optional(jsonCount),
    }),
  ),
  removed: v.optional(texts),
  configuration: v.optional(v.object({ options: jsonObject, layout: jsonObject })),
  servedLife: v.optional(v.string()),
  baseline: v.optional(
    v.object({
      nodes: v.pipe(texts, v.minLength(1)),
      regions: jsonObject,
      fingerprints: v.nullable(jsonObject),
    }),
  ),
  writers: v.optional(v.object({ node: v.string(), former: v.array(jsonCount) })),
  reaper: v.optional(identity),
  wasKept: v.optional(v.literal(true)),
  serverProgram: v.optional(v.string()),
  serverMajor: v.optional(v.string()),
  attached: v.optional(v.object({ servers: jsonObject })),
  recording: v.optional(v.object({ version: v.string(), originMs: instant, zeroMs: instant })),
  loads: v.optional(v.array(identity)),
};

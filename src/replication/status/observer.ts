/**
 * The types in which a mode reports a cluster's health. The supervisor probes all nodes in *rounds*, and gives their
 * answers to the mode's `Observer`. Its report becomes part of a *snapshot*, the cluster's status as JSON. Snapshots
 * are also saved in the *recording* of a run, so one from an older release may lack some fields.
 */
import type { ValueShape } from '../../lib/shape.ts';
import type { DiskId, NodeId } from '../node-id.ts';
import type { ModeOptions, ReplicaStatus } from '../protocol.ts';
import type { SeenEvent } from '../events/event.ts';
import type { Configuration } from '../layout.ts';
import type { ModePage } from './mode-page.ts';
import type { ModePicture } from './mode-picture.ts';
import { encodeAdvice, type EncodedAdvice } from '../../lib/advice.ts';

/**
 * Judges the health of a cluster for the supervisor, once for each round of probes. Each mode has its own observer. The
 * result is plain data in the snapshot. Commands, screens and clients use this result, and do not judge again.
 */
export interface Observer<S extends ReplicaStatus = ReplicaStatus> {
  /** Takes the answers of a round. */
  note(answers: readonly ProbeAnswer<S>[]): void;
  /** Takes each event of the cluster, because some states begin and end between two rounds. */
  noteEvent?(event: SeenEvent): void;
  /** At `down`, which has no events for single nodes: this one has ended without a kill. */
  noteOrderlyEnd?(node: NodeId): void;
  /** The knowledge that the next supervisor of a kept cluster needs, as data for JSON. */
  readonly memory?: { dump(): unknown; load(dumped: unknown): void };
  /** True if replicas change, or lack data that others have. The next round then comes sooner. */
  isMoving(): boolean;
  /** Called after all data were removed. Everything that was remembered about them is then out of date. */
  forget(): void;
  report(nodes: readonly SeenNode<S>[], nowMs: number): ClusterReport;
}

/** The answer of a node to a probe. */
export interface ProbeAnswer<S extends ReplicaStatus = ReplicaStatus> {
  readonly id: NodeId;
  readonly disk: DiskId;
  /** One status for each shard. */
  readonly replicas: readonly S[];
  /** The time of each replica's status. */
  readonly atMs: readonly number[];
}

export type NodeState = 'starting' | 'running' | 'paused' | 'stopped' | 'killed' | 'unknown';

export interface SeenNode<S extends ReplicaStatus = ReplicaStatus> {
  readonly id: NodeId;
  readonly disk: DiskId;
  readonly state: NodeState;
  /** Null: the node did not answer in this round. */
  readonly replicas: readonly S[] | null;
  /** True if the node has checked that its store contains the data that were written to it. */
  readonly isAudited: boolean;
}

/** The facts about a cluster that an observer needs from the start. */
export interface ObservedCluster {
  readonly shards: number;
  /** The options that `up` got. */
  readonly options: ModeOptions;
  /** The settings and the layout in force, in modes whose host keeps them. */
  readConfiguration?(): Configuration | undefined;
  /** The node that the supervisor has chosen to take the writes of a real engine; null if its servers choose. */
  readChosenLeader?(): NodeId | null;
  /** False if only replab's own commands and loads can have written to a real engine. */
  mayHaveOtherClients?(): boolean;
  /** A setting lets a follower leave out writes, so that even a handover can lose some. */
  readonly isFiltered?: boolean;
  /** Disks that nodes lost before `up`, and that other disks replaced. */
  readonly replaced: readonly DiskId[];
}

export interface ClusterReport {
  /** The mode's own facts about the cluster, by the names of `ModeFields.cluster`. */
  readonly cluster: Readonly<Record<string, unknown>>;
  /** The options in force. A value is null if it is not known, or not the same everywhere. */
  readonly options: Readonly<Record<string, string | null>>;
  /** The state of the cluster in a sentence, for when nothing is wrong. */
  readonly summary: string;
  /** Facts by name, such as `epoch`. Reports print a line when one of them changes. */
  readonly facts: Readonly<Record<string, string>>;
  /** More facts about the cluster, each in a sentence. */
  readonly notes: readonly HealthNote[];
  readonly shards: readonly ShardReport[];
}

export interface ShardReport {
  /** The state of the shard in a sentence, for when nothing is wrong with it. */
  readonly summary: string;
  /** The findings, the worst first. */
  readonly findings: readonly ReportedFinding[];
  /** Why the shard is not fully ready yet, such as a node that has not caught up; null if it is ready. */
  readonly missing: string | null;
  /** `diverged` stays until the nodes match again. `difference` is only about this round, so it may not show that. */
  readonly contents: Agreement;
  /**
   * The newest comparison of each node's data, also if the node lags or is down. A node that was never compared is left
   * out. Absent in modes that compare no positions, and in older recordings.
   */
  readonly compared?: Readonly<Record<NodeId, Comparison>>;
  /**
   * With several leaders: how much of each node's data no other running node has, in the unit of `behind`. For a node that
   * does not answer it is a lower bound, from its last answer. A node is left out if its amount is not known. Older
   * recordings lack this field and the next.
   */
  readonly soleCopies?: Readonly<Record<NodeId, number>>;
  /** With several leaders: what becomes of concurrent writes to a key. */
  readonly conflicts?: ConflictReport;
  /**
   * A difference between the replicas that answer, as a clause that begins with a node. Empty: their contents are
   * equal. Null: it is not known whether they are equal; then `wait converged` does not end.
   */
  readonly difference: string | null;
  /** The node with which `difference` begins. Older recordings lack this field and the next. */
  readonly differenceAt?: NodeId;
  /** A node has yet to check its data. Only for modes whose replicas do not show this. */
  readonly isUnaudited?: true;
  /**
   * Identifies the contents of the replicas that answer: as long as the text stays the same, the contents have not
   * changed.
   */
  readonly fingerprint: string;
  /** Nodes that take writes, the best first: leaders, or any replica. */
  readonly writers: readonly NodeId[];
  /** If no node takes writes: the node that took them last, if it is known. */
  readonly lastWriter: NodeId | null;
  /** The number of writes that the shard has taken. Only its growth has a meaning. */
  readonly writes: number | null;
  /** The nodes that a selector such as `@leader` stands for, by its name. */
  readonly roles: Readonly<Record<string, readonly NodeId[]>>;
  /** The state of the shard's replica at each node. A node that did not answer is left out. */
  readonly replicas: Readonly<Record<NodeId, ReplicaReport>>;
}

/** The result of comparing a node's data with another node's, at the same position of the log or after the same changes. */
export interface Comparison {
  readonly result: 'same' | 'diverged';
  /** The position as a number: the index of an entry, a byte offset, or a count of changes. Null: it has no number. */
  readonly at: number | null;
  /** How long ago the two were compared; 0 if it was in this round of probes. */
  readonly ageMs: number;
}

/** `overwrite`: a node applies an update over a concurrent one, and the engine does not say how often that loses one. */
export const conflictHandlings = ['discard', 'merge', 'keep', 'overwrite'] as const;

export interface ConflictReport {
  readonly handling: (typeof conflictHandlings)[number];
  /** The name of the conflict policy; null if the engine has no choice of them. */
  readonly policy: string | null;
  /** The conflicts that each answering node has found, or still has as siblings. Empty for `overwrite`. */
  readonly found: Readonly<Record<NodeId, number>>;
  /**
   * The distinct writes that are known to have lost a conflict. Even `merge` and `keep` drop a concurrent deletion.
   * With `overwrite` it is 0 while no conflict can have happened, and then null.
   */
  readonly lostAtLeast: number | null;
}

/** True if `contents` is `diverged` only by an earlier round. The nodes may then also lag, or have no digests now. */
export function isDivergenceRemembered({
  contents,
  compared,
}: Pick<ShardReport, 'contents' | 'compared'>): boolean {
  if (contents !== 'diverged' || compared === undefined) return false;
  return !Object.values(compared).some(({ result, ageMs }) => result === 'diverged' && ageMs === 0);
}

export type NodeDifference = Pick<ShardReport, 'differenceAt'> & { readonly difference: string };

export const noDifference: NodeDifference = { difference: '' };

export function differAt(node: NodeId, clause: string): NodeDifference {
  return { difference: `${node} ${clause}`, differenceAt: node };
}

export function divergedFinding(difference: string): ReportedFinding {
  const text = `diverged: ${difference}`;
  return { level: 'bad', node: null, text, topic: 'diverged', brief: 'diverged', next: encodeAdvice('diff') };
}

/** The `outage` of a shard without a leader. */
export const noLeader = 'no leader';

export function listDown(nodes: readonly Pick<SeenNode, 'id' | 'state'>[]): readonly NodeId[] {
  return nodes.filter(({ state }) => state === 'killed' || state === 'stopped').map(({ id }) => id);
}

/** The command that starts the nodes that are down, or else resumes the paused ones; null if there are neither. */
export function bringBack(nodes: readonly Pick<SeenNode, 'id' | 'state'>[]): EncodedAdvice | null {
  const down = listDown(nodes);
  const paused = nodes.filter(({ state }) => state === 'paused').map(({ id }) => id);
  if (down.length > 0) return encodeAdvice('start', [down]);
  return paused.length > 0 ? encodeAdvice('resume', [paused]) : null;
}

/** Any replica of a busy cluster is a few writes behind. A lag shorter than this is no reason for a warning. */
export const ordinaryLagMs = 1000;

/** Whether the contents of replicas are equal. `behind`: not yet. Waiting does not end `forked` and `diverged`. */
export type Agreement = 'equal' | 'behind' | 'forked' | 'diverged' | 'unknown';

/**
 * The subjects of findings and notes that screens treat specially. `writes-at-risk`: they may be lost, now or later. A note
 * with that topic or with `lost-writes` makes the cluster's level at best `caution`.
 */
export const healthTopics = [
  'lost-writes',
  'several-leaders',
  'no-node',
  'no-leader',
  'no-writes',
  'diverged',
  'writes-at-risk',
  'refusal',
  'cut',
  'behind',
] as const;

export type HealthTopic = (typeof healthTopics)[number];

/** A sentence about the cluster's health, for `status`. A *finding* is a note that also has a level and advice. */
export interface HealthNote {
  readonly text: string;
  readonly topic?: HealthTopic;
  /** The news alone, for a narrow screen. Without it, the screen cuts `text`. */
  readonly brief?: string;
  /** Only for a note: it tells of nothing that is wrong, or only explains another note. So it is no warning. */
  readonly isRoutine?: true;
  /** Only for the topic `lost-writes`: the lower bound in `text`, in the modes without a single leader. */
  readonly lostAtLeast?: number;
}

export interface HealthFinding extends HealthNote {
  readonly level: 'good' | 'caution' | 'bad';
  /** The node that the finding is about; null: it is about the shard. */
  readonly node: NodeId | null;
  /** The command that solves the problem, without `replab`: `promote n2`. */
  readonly next: string | null;
  /** For findings that the mode's clients act on, so that they need not read the text. */
  readonly kind?: string | null;
  /** Only if no write can be acknowledged: why, in a few words, such as `no leader`. Reports count that time as downtime. */
  readonly outage?: string;
  /** Why no leader is elected, as a clause. Older recordings lack this field and the next. */
  readonly reason?: string;
  /** The remedy for a halt that no command of replab ends, as a clause. */
  readonly manualFix?: string | undefined;
}

/** The `kind` of a finding that the summary of a report quotes, because no failed operation shows it: an inactive slot, say. */
export const quotedKind = 'quoted';

/** A finding as an observer makes it. Its `next` must come from `encodeAdvice`, while a snapshot allows any string. */
export interface ReportedFinding extends HealthFinding {
  readonly next: EncodedAdvice | null;
  /** It reports `stopped` of its replica. Snapshots leave this out. */
  readonly isHalt?: true;
}

/** The facts about a replica that all modes have. A mode adds its own, with the names of `ModeFields.replica`. */
export interface ReplicaReport extends Omit<ReplicaStatus, 'keys'> {
  /** Null if the keys were not counted. */
  readonly keys: number | null;
  readonly role: string;
  /** The number of writes that it lacks and another replica has; null if this is not known. */
  readonly behind: number | null;
  /** Reasons why the replica does not do all of its work, each in one word: `rewinding`. */
  readonly troubles: readonly string[];
}

/** The facts that a mode adds to a snapshot: `expect`, `status` and `watch` take their names and titles from here. */
export interface ModeFields {
  readonly cluster: Readonly<Record<string, ValueShape>>;
  readonly replica: readonly ReplicaField[];
  /** The few options that screens name, the most important first: `sync 1`. */
  briefOptions?(options: ClusterReport['options']): readonly string[];
  /** Lines for `status` about the past of the cluster, from the fields in `cluster`. */
  recount?(snapshot: object): readonly string[];
  readonly page: ModePage;
  readonly picture: ModePicture;
}

export interface ReplicaField {
  readonly name: string;
  readonly shape: ValueShape;
  /** The value of the field if the replica did not answer. The default is null. */
  readonly unknown?: unknown;
  /** The title of the field's column in tables. A field without a title has no column. */
  readonly title?: string;
  /** The meaning of the title, for the help of screens. */
  readonly means?: string;
  /** The text in tables, and on the page of the node. A field without this function is only in JSON. */
  cell?(replica: ShownReplica): Cell;
  /** The columns of the field on the live screen, which has little room. The default is the column of tables. */
  readonly screen?: readonly ScreenColumn[];
  /** True if screens show the last known value in brackets while the replica does not answer. */
  readonly lasts?: true;
}

export interface ScreenColumn {
  readonly title: string;
  /** The meaning of the title, for the help of the screen. */
  readonly means?: string;
  /**
   * The width that all usual values need, so that a change moves no other column. The default is the width of the
   * widest cell.
   */
  readonly width?: number;
  /** True if the text is aligned to the right, as numbers are. */
  readonly right?: true;
  /** True if the column is left out first when there is no room for all columns. */
  readonly isExtra?: true;
  cell(replica: ShownReplica, leader?: ShownReplica): Cell;
}

/** The fields of one replica in a snapshot. All are null if the node did not answer. */
export type ShownReplica = Readonly<Record<string, unknown>>;

export type Cell = string | { readonly text: string; readonly paint: 'good' | 'caution' | 'bad' | 'dim' };

/**
 * A point in the log of a real engine. `branch` names one leadership in the engine's own way: a timeline, a
 * replication id, a term. Offsets grow along a branch, and a new branch continues the offsets of its parent.
 */
export interface LogPoint {
  readonly branch: string;
  readonly offset: number;
}

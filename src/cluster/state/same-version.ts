/**
 * A command works only with a cluster that its own version of replab has started. For example, a user installs 0.7.0
 * while a cluster of 0.6.0 is up. That supervisor would ignore a new option in silence, and its snapshots would lack
 * new fields. So `replab status` refuses, and names the two commands that restart the cluster with its data.
 *
 * This is the only check of its kind: no other code has to allow for a supervisor or node of another version. `down`
 * is exempt, because it is the first of the two commands.
 */
import packageJson from '../../../package.json' with { type: 'json' };
import { ReplabError } from '../control/errors/errors.ts';
import type { ClusterRecord } from './cluster-record.ts';

/** The first build of 0.1.0 is the only one that does not record its version when it starts a cluster. */
const unrecordedVersion = '0.1.0';

/** The version of replab that has started the cluster. Null if it is this version. */
export function findOtherVersion({ recording }: ClusterRecord): string | null {
  const version = recording?.version ?? unrecordedVersion;
  return version === packageJson.version ? null : version;
}

/** Throws `runs-older` if another version has started the cluster, also a newer one. */
export function requireSameVersion(record: ClusterRecord): void {
  const version = findOtherVersion(record);
  if (version !== null) throw new ReplabError('runs-older', { cluster: record.spec.name, version });
}

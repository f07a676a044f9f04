import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { snapshotShape } from '../../model/snapshot-shape.ts';
import { replicationModes } from '../../replication/modes.ts';
import { onlyCluster } from './attach.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { namedFile, namesOfFiles } from './file-names.ts';
import { clusterDir, listClusters, makePrivateDir, paths } from './state-dir.ts';

/**
 * The results of commands that `--save NAME` has kept, one file each. An expectation, a condition that a later command
 * checks, can use such a name just like a field of the cluster's snapshot. So the two sets of names must not overlap.
 */
export type SavedResults = Readonly<Record<string, SavedResult>>;

/** The JSON output of a command, with its exit code. */
export interface SavedResult {
  readonly schema: string;
  readonly exit: number;
  readonly outcome: string;
  readonly [field: string]: unknown;
}

const ofSnapshots = replicationModes.flatMap(({ name }) => Object.keys(snapshotShape(name).fields));

/** Names with another meaning in expectations. `last` is the result of the previous command. */
const reserved = ['last', 'and', 'or', 'in', 'true', 'false', 'null', 'function'];

/** Describes a valid name if `name` is not valid; else null. */
export function saveNameFault(name: string): string | null {
  if (!/^[A-Za-z][A-Za-z0-9_]{0,40}$/.test(name))
    return 'a name of letters, digits and _ that begins with a letter, such as r1';
  return ofSnapshots.includes(name) || reserved.includes(name)
    ? 'a name that means nothing else in an expectation, such as r1'
    : null;
}

/** Saves a result under a name, and replaces an earlier one. `cluster` null: the only cluster. */
export function saveResult(root: string, cluster: string | null, name: string, result: SavedResult): void {
  const owner = cluster ?? onlyCluster(root);
  const exists = listClusters(root).some((entry) => entry.name === owner);
  if (!exists) throw notSaved(name, owner, 'The cluster has no directory any more');
  const dir = paths.saved(clusterDir(root, owner));
  try {
    makePrivateDir(dir);
    const path = namedFile(dir, name, '.json');
    const temporary = `${path}.${process.pid}`;
    writeFileSync(temporary, `${JSON.stringify(result)}\n`, { mode: 0o600 });
    renameSync(temporary, path);
  } catch (error) {
    throw notSaved(name, owner, (error as Error).message);
  }
}

/** All saved results of a cluster, by name. */
export function readSaved(clusterDirectory: string): SavedResults {
  const dir = paths.saved(clusterDirectory);
  return Object.fromEntries(
    namesOfFiles(dir, '.json').map((name) => [
      name,
      JSON.parse(readFileSync(namedFile(dir, name, '.json'), 'utf8')) as SavedResult,
    ]),
  );
}

function notSaved(name: string, cluster: string, detail: string): ReplabError {
  return new ReplabError('not-saved', { name, cluster, detail });
}

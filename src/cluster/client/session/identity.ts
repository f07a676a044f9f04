/**
 * Keeps a user's session between commands. `replab put x 1 --as alice` and `replab get x --as alice` are two processes, so the
 * first saves the positions that Alice has seen in a file in the cluster's directory, and the second continues from there.
 *
 * A session does one thing at a time, so a command holds a lock file for the user. The kernel releases that lock when
 * its holder ends, so it is never stale. The session's file has the mode 0600, and is replaced atomically by a rename.
 */
import { lstatSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import * as v from 'valibot';
import { join } from 'node:path';
import { lockFile } from '../../state/dir-lock.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { encodeFileName, namedFile } from '../../state/file-names.ts';
import { makePrivateDir, paths } from '../../state/state-dir.ts';
import { isNewerFormat } from '../../../lib/format-version.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import type { SessionCounts, SessionState } from './state.ts';
import {
  contextsIn,
  isOfPresentData,
  parseToken,
  seenIn,
  tokenOf,
  type SessionToken,
  type TokenCluster,
} from './token.ts';
import { describeLimit } from '../../control/errors/facts.ts';
import { replaceJsonFile } from '../../state/cluster-record.ts';
import { jsonInteger } from '../../control/json-schemas.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { pollUntil } from '../../os/poll.ts';

export interface IdentityRecord {
  readonly state: SessionState;
  /** The process number of the user's operations in the cluster's history; null before the first operation. */
  readonly process: number | null;
}

interface IdentityFile extends Omit<SessionState, 'seen' | 'contexts'> {
  readonly schema: 'replab.session/1';
  readonly as: string;
  readonly process: number | null;
  readonly token: SessionToken;
}

/** The record of a user, locked for one command. `keep` saves it. */
export interface HeldIdentity {
  /** Null: there is no record of this name yet. */
  readonly record: IdentityRecord | null;
  keep(record: IdentityRecord): void;
  clear(): void;
  release(): void;
}

export interface HoldOptions {
  readonly cluster: TokenCluster & Pick<ClusterConnection, 'dir'>;
  readonly as: string;
  readonly withinMs: number;
  readonly signal?: AbortSignal | undefined;
  /** The caller will only clear the record, so the record need not be readable. */
  readonly unread?: true;
}

const pollMs = 15;

/**
 * Locks the record of a user. Waits for other commands of the same user, and throws `identity-busy` if they take too
 * long. Throws `session-unreadable` if the record cannot be read.
 */
export async function holdIdentity(options: HoldOptions): Promise<HeldIdentity> {
  const { as } = options;
  // A `reset` gives the cluster a new incarnation. The positions are saved under the incarnation of this moment, so
  // that they no longer count if a `reset` happens during the command.
  const incarnation = options.cluster.incarnation();
  const cluster = { ...options.cluster, incarnation: () => incarnation };
  const dir = paths.sessions(cluster.dir);
  makePrivateDir(dir);
  const lock = await takeLock(join(dir, `${encodeFileName(as)}.lock`), options);
  try {
    const path = namedFile(dir, as, '.json');
    return {
      record: options.unread ? null : readRecord(path, options),
      keep: ({ state, process }) => {
        const { seen, contexts, ...rest } = state;
        const token = tokenOf(cluster, seen, contexts);
        replaceJsonFile(path, { schema: 'replab.session/1', as, process, token, ...rest });
      },
      clear: () => rmSync(path, { force: true }),
      release: () => lock.release(),
    };
  } catch (error) {
    lock.release();
    throw error;
  }
}

/** Reads the record without the lock. Null: there is no record of this name. */
export function readIdentity(options: Omit<HoldOptions, 'withinMs'>): IdentityRecord | null {
  return readRecord(namedFile(paths.sessions(options.cluster.dir), options.as, '.json'), options);
}

async function takeLock(path: string, { cluster, as, withinMs, signal }: HoldOptions) {
  // `lockFile` opens an empty file as an SQLite database. Any bytes in it are damage, and would make that fail.
  tryOr(() => {
    const file = lstatSync(path);
    if (file.isFile() && file.size > 0) truncateSync(path);
  }, undefined);
  const lock = await pollUntil(() => lockFile(path), { pauseMs: pollMs, withinMs, signal });
  if (lock !== null) return lock;
  throw new ReplabError('identity-busy', { cluster: cluster.name, as, ...describeLimit(withinMs) });
}

function readRecord(
  path: string,
  { cluster, as }: Pick<HoldOptions, 'cluster' | 'as'>,
): IdentityRecord | null {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw unreadable(cluster, as, (error as Error).message);
  }
  try {
    const { schema, as: _, process, token, ...rest } = JSON.parse(text) as IdentityFile;
    if (isNewerFormat(schema, 'replab.session/1'))
      throw new ReplabError('state-newer', { cluster: cluster.name, schema });
    if (schema !== 'replab.session/1') throw new Error('its schema is not replab.session/1');
    if (!v.is(v.object({ client: v.string(), nextSeq: jsonInteger }), rest))
      throw new Error('it does not say whose it is');

    // A session from before a `reset` counts as none.
    const parsedToken = parseToken(JSON.stringify(token), 'it');
    if (!isOfPresentData(parsedToken, cluster)) return null;
    const seen = seenIn(parsedToken, 'it');
    return {
      state: { ...rest, counts: withReadsByRole(rest.counts), seen, contexts: contextsIn(parsedToken, 'it') },
      process,
    };
  } catch (error) {
    if (error instanceof ReplabError && error.code === 'state-newer') throw error;
    throw unreadable(
      cluster,
      as,
      error instanceof ReplabError ? String(error.facts['detail']) : (error as Error).message,
    );
  }
}

/** The counts as release 0.1.0 stored them. */
interface FirstCounts extends Omit<SessionCounts, 'readsAt'> {
  readonly leaderReads: number;
  readonly followerReads: number;
}

function withReadsByRole(counts: SessionCounts | FirstCounts): SessionCounts {
  if ('readsAt' in counts) return counts;
  const { leaderReads: leader, followerReads: follower, ...rest } = counts;
  return { readsAt: { leader, follower }, ...rest };
}

function unreadable({ name: cluster }: HoldOptions['cluster'], as: string, detail: string): ReplabError {
  return new ReplabError('session-unreadable', { cluster, as, detail });
}

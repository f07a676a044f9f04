import { namedFile } from '../../../cluster/state/file-names.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { openFolderStore } from './folder-store.ts';
import { type SinkStore, type StoreOpening } from './store.ts';
import { withoutPassword } from '../../../lib/url-password.ts';
import { didYouMean } from '../../../lib/closest-word.ts';

interface StoreDefinition {
  readonly form: string;
  readonly pattern: RegExp;
  readonly summary: string;
  open(target: string, opening: StoreOpening): SinkStore | Promise<SinkStore>;
}

/** The kinds of stores. Help and errors list them from here. */
export const sinkStores: readonly StoreDefinition[] = [
  {
    form: './FOLDER',
    pattern: /^\.{0,2}\//,
    summary: 'a directory with one file COLLECTION/ID.json for each row; the path begins with ./, ../ or /',
    open: openFolderStore,
  },
  {
    form: 'json:NAME',
    pattern: /^json:\w[\w-]*$/,
    summary:
      'a directory of JSON files inside the cluster; `reset` starts an empty one, and `down` removes it',
    open: async (target, opening) =>
      openFolderStore(namedFile(await opening.ownFolder(), target.slice('json:'.length)), opening, target),
  },
  {
    form: 'redis://HOST:PORT/DB',
    pattern: /^(redis|valkey)s?:\/\//i,
    summary:
      'Redis, with JSON text in the keys replab:COLLECTION:ID; rediss:// uses TLS, and REDISCLI_AUTH may have the password',
    open: async (target, opening) => (await import('./redis-store.ts')).openRedisStore(target, opening),
  },
  {
    form: 'postgres://USER@HOST/DB',
    pattern: /^postgres(ql)?:\/\//i,
    summary: "PostgreSQL, with the table replab_documents; it accepts psql's URLs and environment variables",
    open: async (target, opening) => (await import('./postgres-store.ts')).openPostgresStore(target, opening),
  },
];

/** The word names a kind of store, or a folder without its `./`. */
function guessStore(word: string): string | null {
  if (!/^\w[\w./-]*$/.test(word)) return null;
  const named = sinkStores.find(({ pattern }) => pattern.test(`${word}:x`) || pattern.test(`${word}://`));
  // Any name will do, so this guess can be typed as it is.
  return named?.form.replace('NAME', 'copy') ?? `./${word}`;
}

export async function openSinkStore(target: string, opening: StoreOpening): Promise<SinkStore> {
  const row = sinkStores.find(({ pattern }) => pattern.test(target));
  if (row === undefined) {
    const forms = sinkStores.map(({ form }) => form).join(', ');
    throw usageError(
      'sink',
      `${withoutPassword(target)} is not a store: expected one of ${forms}.${didYouMean(guessStore(target))}`,
    );
  }
  try {
    return await row.open(target, opening);
  } catch (error) {
    // No document has been sent yet, so the outcome is certain.
    const hasFailed = error instanceof ReplabError && error.code === 'sink-failed';
    throw hasFailed ? new ReplabError('sink-not-opened', error.facts) : error;
  }
}

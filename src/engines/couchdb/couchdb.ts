/**
 * The descriptor of CouchDB: its names, packages and modes. `leaderless` is a CouchDB cluster, and `multi-leader` is
 * standalone servers that replicate one database.
 */
import { globSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { listKegs } from '../../cluster/servers/process/find-program.ts';
import type { Installation } from '../../cluster/servers/kind.ts';
import { laggingByLink, type Lagging } from '../../cluster/servers/lagging.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';
import { parseDuration } from '../../lib/duration.ts';
import { defineQuorumEngineMode } from '../../replication/leaderless/servers/mode.ts';
import type { OptionSpec } from '../../replication/mode.ts';
import { defineMeshEngineMode } from '../../replication/multi-leader/servers/mode.ts';
import { durationFrom, electionTimeout } from '../../replication/options/shared-options.ts';
import { defineServerEngine } from '../engine-descriptor.ts';

const defaultDatabase = 'replab';

/** Erlang calls it the tick time, and takes only whole seconds. */
export const tickTimeOption: OptionSpec = {
  ...electionTimeout,
  fallback: '3s',
  changesAtStart: true,
  check: (text, members) =>
    durationFrom(1000)(text, members) ??
    (parseDuration(text)! % 1000 === 0 ? null : 'whole seconds, such as 3s'),
};

const lagging: Lagging = {
  ...laggingByLink,
  caveat:
    'CouchDB gives up a connection that is silent for election-timeout, and cannot open a new one while a round trip takes longer than that.',
  growsSlowly: true,
};

function findMisfit({ version }: Installation): string | null {
  return /^([12]|3\.[01])\./.test(version)
    ? `replab needs CouchDB 3.2 or newer, and this is ${version}.`
    : null;
}

const quorumMode: ServerMode = {
  descriptor: defineQuorumEngineMode({
    summary: 'every node takes reads and writes, and asks all others; a missed quorum is no error',
    options: [tickTimeOption],
  }),
  lagging: () => lagging,
  findMisfit,
  loadRecipe: async () => (await import('./recipe.ts')).couchQuorumRecipe,
};

const meshMode: ServerMode = {
  descriptor: defineMeshEngineMode({
    summary: 'single nodes pull one database from each other, and keep concurrent writes as siblings',
    options: [tickTimeOption],
    operations: ['get', 'scan', 'put', 'del'],
    unit: 'document',
    keepsRevisions: true,
  }),
  lagging: () => lagging,
  findMisfit,
  loadRecipe: async () => (await import('./recipe.ts')).couchMeshRecipe,
};

/** `couchdb --version` would start a server, so the names of the release's folders give the versions. */
function inspectRelease(server: string): Promise<Installation | null> {
  const root = join(realpathSync(server), '../..');
  const find = (pattern: string): string | undefined => globSync(pattern, { cwd: root })[0];
  const version = /-(\d+(?:\.\d+)+)/.exec(find('lib/couch-*') ?? '')?.[1];
  // From 3.4 on, the files of the release have no folder with its version.
  const [erlexec, boot] = [find('erts-*/bin/erlexec'), find('releases/**/start_clean.boot')];
  if (version === undefined || erlexec === undefined || boot === undefined) return Promise.resolve(null);
  return Promise.resolve({
    version,
    server,
    programs: { erlexec: join(root, erlexec), boot: join(root, boot) },
  });
}

export const couchdbEngine = defineServerEngine({
  name: 'couchdb',
  aliases: ['couch'],
  title: 'CouchDB',
  packages: { brew: 'couchdb', conda: ['couchdb'], isCondaX64Only: true },
  schemes: ['http'],
  namesSuspects: 'all',
  suspectsBothWays: true,
  login: { user: 'admin', database: defaultDatabase },
  urlOmitsDatabase: true,
  databaseNames: {
    pattern: /^[a-z][a-z0-9_-]{0,99}$/,
    expected: 'a name of small letters, digits, _ and - that begins with a letter',
    fallback: defaultDatabase,
  },
  variables: {
    url: 'COUCHDB_URL',
    words: ['couchdb', 'couch'],
    defaultPort: 5984,
    list: ({ user, password }) => ({ COUCHDB_USER: user, COUCHDB_PASSWORD: password }),
  },
  lacks: {
    'hints and sloppy quorums': 'CouchDB keeps no writes for other nodes; anti-entropy brings them later',
    '--read-repair': 'CouchDB always repairs the replicas that differ among the answers to a read',
    '--versions': 'CouchDB always keeps a tree of revisions, and chooses the winner without a clock',
    '--tombstones': 'CouchDB keeps each deletion',
    '--guarantee': 'a read does not say which older revisions its answer replaces',
    'local-quorum and each-quorum': 'a quorum of CouchDB is a number of nodes, wherever they are',
    'node add and node rm':
      'a cluster of CouchDB moves no data by itself, and replab keeps a fixed set of nodes in both modes',
    '--conflict, home and edit': 'CouchDB always keeps concurrent writes as siblings, and merges no values',
    'other databases with multi-leader': 'single nodes replicate only the database of --database',
  },
  modes: { leaderless: quorumMode, 'multi-leader': meshMode },
  majorParts: 2,
  search: { names: ['couchdb'], versionedDirs: listKegs('couchdb'), inspect: inspectRelease },
  loadSettingTable: async () => (await import('./setting-table.ts')).couchSettingTable,
  loadDriver: async () => (await import('./driver.ts')).openCouchDriver,
});

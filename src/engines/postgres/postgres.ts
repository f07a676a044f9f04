/** The descriptor of PostgreSQL: its names, URLs, variables and modes. All code that talks to a server loads on demand. */
import { postgresSearch } from './find-postgres.ts';
import { pgMeshMode } from './mesh-mode.ts';
import { pgLeaderMode } from './mode.ts';
import { defineServerEngine } from '../engine-descriptor.ts';
import { pgGrammar } from '../../lib/sql/postgres.ts';

export const postgresEngine = defineServerEngine({
  name: 'postgres',
  aliases: ['postgresql', 'pg', 'psql'],
  title: 'PostgreSQL',
  wire: 'postgres',
  packages: { debian: 'postgresql', brew: 'postgresql@18', conda: ['postgresql'] },
  schemes: ['postgres', 'postgresql'],
  attaching: { loadUrlReader: async () => (await import('./url/url.ts')).readPostgresUrl },
  databaseNames: {
    pattern: /^(?!template[01]$|replab_baseline_)\w[\w-]{0,62}$/,
    expected:
      'a name of at most 63 letters, digits, dashes and underscores that the server does not use itself',
    fallback: 'postgres',
    forPrograms: 'app',
  },
  login: { user: 'postgres', database: 'postgres' },
  urlForms: {
    hostQuery: { leader: 'target_session_attrs=read-write', replicas: 'target_session_attrs=prefer-standby' },
    jdbc: {
      scheme: 'jdbc:postgresql',
      hostQuery: {
        leader: 'targetServerType=primary',
        replicas: 'targetServerType=preferSecondary&loadBalanceHosts=true',
      },
    },
  },
  variables: {
    url: 'DATABASE_URL',
    words: ['postgres', 'postgresql', 'pg', 'pgsql', 'psql', 'postgis'],
    defaultPort: 5432,
    // PgBouncer, Supavisor and Pgpool-II.
    otherPorts: [6432, 6543, 9999],
    list: ({ host, port, user, password, database }) => ({
      PGHOST: host,
      PGPORT: port,
      PGUSER: user,
      PGPASSWORD: password,
      PGDATABASE: database,
      PGSSLMODE: 'disable',
      // These win over PGHOST, and could lead the program to a real database of the user.
      PGHOSTADDR: null,
      PGSERVICE: null,
      // These demand an encryption or a login that the cluster does not offer.
      PGCHANNELBINDING: null,
      PGGSSENCMODE: null,
      PGREQUIREAUTH: null,
      PGREQUIRESSL: null,
      PGSSLCERTMODE: null,
      PGSSLNEGOTIATION: null,
      PGSSLROOTCERT: null,
    }),
  },
  isLoginRefusal: ({ code }) => code === '28000' || code === '28P01',
  sql: { grammar: pgGrammar },
  lacks: {
    'connections that outlive a demotion':
      'the leader restarts to become a standby; with --address stale, a pool connects to it again',
  },
  drops: 'the rows in the WAL of the old leader',
  modes: { 'single-leader': pgLeaderMode, 'multi-leader': pgMeshMode },
  majorParts: 1,
  search: postgresSearch,
  dumps: {
    what: 'SQL, or a dump of pg_dump or pg_dumpall',
    loadReader: async () => (await import('./dump/reader.ts')).pgDumpReader,
  },
  loadSettingTable: async () => (await import('./setting-table.ts')).pgSettingTable,
  loadDriver: async () => (await import('./driver.ts')).openPostgresDriver,
});

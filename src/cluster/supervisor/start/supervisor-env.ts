/**
 * Builds the environment of the supervisor from that of the user. The supervisor and its children run in `/`, so no variable
 * may depend on the user's working directory. For example, in /app, `TMPDIR=tmp` becomes `TMPDIR=/app/tmp`.
 * The variables of database clients, such as `PGPASSWORD`, are removed.
 */
import { delimiter, resolve } from 'node:path';

/** The settings and passwords of database clients. An attached cluster has all that it needs of them in its record. */
const clientVariables = /^(?:PG|NODE_PG_|MYSQL_|MARIADB_|ETCD_|ETCDCTL_|REDISCLI_|VALKEYCLI_|REPLAB_ATTACH$)/;
const pathVariables = new Set(['HOME', 'TMPDIR', 'NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'OPENSSL_CONF']);
const pathListVariables = new Set(['LD_LIBRARY_PATH', 'DYLD_LIBRARY_PATH', 'SSL_CERT_DIR']);
/** Such as `--import tsx`: Node.js would not find a module of the user's project, and would not start. */
const projectPreload =
  /(?:^|\s)(?:-r|--require|--import|--(?:experimental-)?loader)(?:=|\s+)(?!"?(?:\/|file:|data:))(?:"[^"]*"|\S+)/g;

export function buildSupervisorEnv(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const kept = Object.entries(env).filter(([name]) => !clientVariables.test(name));
  return Object.fromEntries(kept.map(([name, value]) => [name, value && makeAbsolute(name, value)]));
}

function makeAbsolute(name: string, value: string): string {
  if (name === 'NODE_OPTIONS') return value.replaceAll(projectPreload, '');
  if (pathVariables.has(name)) return resolve(value);
  if (!pathListVariables.has(name)) return value;
  // The dynamic linker expands words such as $ORIGIN itself.
  return value
    .split(delimiter)
    .map((dir) => (/^[^$]/.test(dir) ? resolve(dir) : dir))
    .join(delimiter);
}

import { delimiter, resolve } from 'node:path';

/** The settings and passwords of database clients. An attached cluster has all that it needs of them in its record. */
const ofClients = /^(?:PG|NODE_PG_|MYSQL_|MARIADB_|ETCD_|ETCDCTL_|REDISCLI_|VALKEYCLI_|REPLAB_ATTACH$)/;
const paths = new Set(['HOME', 'TMPDIR', 'NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'OPENSSL_CONF']);
const pathLists = new Set(['LD_LIBRARY_PATH', 'DYLD_LIBRARY_PATH', 'SSL_CERT_DIR']);
/** Such as `--import tsx`: Node.js would not find a module of the user's project, and would not start. */
const projectPreload =
  /(?:^|\s)(?:-r|--require|--import|--(?:experimental-)?loader)(?:=|\s+)(?!"?(?:\/|file:|data:))(?:"[^"]*"|\S+)/g;

/** The supervisor and its children run in `/`, so no variable may depend on the user's working directory. */
export function buildSupervisorEnv(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const kept = Object.entries(env).filter(([name]) => !ofClients.test(name));
  return Object.fromEntries(kept.map(([name, value]) => [name, value && anchor(name, value)]));
}

function anchor(name: string, value: string): string {
  if (name === 'NODE_OPTIONS') return value.replaceAll(projectPreload, '');
  if (paths.has(name)) return resolve(value);
  if (!pathLists.has(name)) return value;
  // The dynamic linker expands words such as $ORIGIN itself.
  return value
    .split(delimiter)
    .map((dir) => (/^[^$]/.test(dir) ? resolve(dir) : dir))
    .join(delimiter);
}

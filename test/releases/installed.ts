/** Whether this machine has the programs that a test needs. These record each that it lacks as missing. */
import { findInstallations } from '../../src/cluster/installations/find.ts';
import { findEngine } from '../../src/engines/engines.ts';
import { isEngineInstalled } from '../e2e/engines/installed.ts';
import { installed } from '../support/installed.ts';
import { has, isLinux } from '../support/missing.ts';

/** `project` is a key of `programLines`. */
export async function canRunProject(project: string): Promise<boolean> {
  if (['drill', 'upstream', 'drill-checks'].includes(project)) return installed(['curl'], 'apt install curl');
  if (project === 'postgres') return await canUsePostgres();
  if (project === 'two-stores') return await canUseTwoStores();
  return true;
}

export async function canUseTwoStores(): Promise<boolean> {
  return (
    (await canUsePostgres()) &&
    (await isEngineInstalled('redis')) &&
    installed(['redis-cli', 'curl'], 'apt install redis-tools curl')
  );
}

async function canUsePostgres(): Promise<boolean> {
  return (await isEngineInstalled('postgres')) && installed(['psql'], 'apt install postgresql-client');
}

/** `server` is an engine with a version, such as `mysql@8.4`. */
export async function canOpenDataOf(server: string): Promise<boolean> {
  const [name, version] = server.split('@');
  // MySQL refuses data from a file system with another case sensitivity.
  if (name === 'mysql' && !isLinux()) return false;
  const all = await findInstallations(findEngine(name!)!.database!, process.env);
  const isThere = all.some((one) => one.version.startsWith(`${version}.`));
  return has(name!, isThere, `replab engines install ${server}`);
}

import { isInDownload, listDownloads } from '../../../src/cluster/installations/downloads.ts';
import { findInstallations } from '../../../src/cluster/installations/find.ts';
import { compareVersions } from '../../../src/cluster/servers/server-choice.ts';
import { readMajorVersion } from '../../../src/engines/postgres/find-postgres.ts';
import { postgresEngine } from '../../../src/engines/postgres/postgres.ts';
import { findEngine } from '../../../src/engines/engines.ts';
import { has } from '../../support/missing.ts';

/** For `describe.skipIf(!(await isEngineInstalled('redis')))`. An engine that is not there counts as missing. */
export async function isEngineInstalled(name: string): Promise<boolean> {
  const engine = findEngine(name);
  if (engine === null) throw new Error(`the table of engines has no row ${name}`);
  const { database } = engine;
  if (database === null || (await database.find(process.env)) !== null) return true;
  const { conda, debian } = database.packages;
  return has(name, false, conda === undefined ? `apt install ${debian}` : `replab engines install ${name}`);
}

interface PostgresVersion {
  /** The value for `--engine`. */
  readonly word: string;
  readonly major: number;
  readonly isDownloaded: boolean;
}

/** The default PostgreSQL, and then the newest if that is another one. Empty if there is none. */
export async function listPostgresVersions(): Promise<readonly PostgresVersion[]> {
  const all = await findInstallations(postgresEngine, process.env);
  const downloads = listDownloads('postgres', process.env);
  return [...new Set([...all.slice(0, 1), ...all.toSorted(compareVersions).slice(0, 1)])].map((one) => ({
    word: `postgres@${one.version}`,
    major: readMajorVersion(one),
    isDownloaded: downloads.some((download) => isInDownload(one.server, download)),
  }));
}

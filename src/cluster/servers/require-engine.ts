import type { ClusterSpec } from '../../model/spec.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { readEnginePath } from './find-program.ts';
import { walkInstallations } from './installations.ts';
import type { Installation, EngineMode, Engine } from './kind.ts';

/** Throws `not-installed` if the machine lacks the database. `last`: the server of a kept cluster, which may be in another project. */
export async function requireInstallation(
  { database }: Engine,
  env: NodeJS.ProcessEnv,
  last?: string,
): Promise<Installation | undefined> {
  if (database === null) return undefined;
  const installation =
    (await walkInstallations(database, env, last).next()).value ?? (await database.find(env));
  if (installation !== null) return installation;
  const facts = {
    program: database.title,
    debian: database.packages.debian ?? null,
    brew: database.packages.brew,
  };
  throw new ReplabError('not-installed', { ...facts, database: database.title, onlyIn: readEnginePath(env) });
}

/** Throws `unsupported` if the installed version cannot run this cluster. */
export function requireFit(mode: EngineMode, installation: Installation, spec: ClusterSpec): void {
  const misfit = mode.findMisfit?.(installation, spec.options) ?? null;
  if (misfit === null) return;
  const advice = `replab has found ${installation.server}. To use another installation, set REPLAB_ENGINE_PATH to the folder of its programs.`;
  throw new ReplabError('unsupported', { detail: misfit.replace(/\.$/, ''), advice });
}

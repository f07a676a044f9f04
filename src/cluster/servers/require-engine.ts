import type { ClusterSpec } from '../../model/spec.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { readEnginePath } from './find-program.ts';
import type { Installation, Database, EngineMode } from './kind.ts';

/** Throws `not-installed` if the machine lacks the engine. `last`: the server of a kept cluster, which may be in another project. */
export async function requireInstallation(
  engine: Database,
  env: NodeJS.ProcessEnv,
  last?: string,
): Promise<Installation> {
  const installation = (last === undefined ? null : await engine.find(env, last)) ?? (await engine.find(env));
  if (installation !== null) return installation;
  const facts = { program: engine.title, ...engine.packages };
  throw new ReplabError('not-installed', { ...facts, database: engine.title, onlyIn: readEnginePath(env) });
}

/** Throws `unsupported` if the installed version cannot run this cluster. */
export function requireFit(mode: EngineMode, installation: Installation, spec: ClusterSpec): void {
  const misfit = mode.findMisfit?.(installation, spec.options) ?? null;
  if (misfit === null) return;
  const advice = `replab has found ${installation.server}. To use another installation, set REPLAB_ENGINE_PATH to the folder of its programs.`;
  throw new ReplabError('unsupported', { detail: misfit.replace(/\.$/, ''), advice });
}

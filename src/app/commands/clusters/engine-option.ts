import type { ClusterSummary } from '../../../cluster/control/attach.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { engineNames, findEngine, requireKind } from '../../../engines/engines.ts';
import { builtInEngine } from '../../../model/spec.ts';
import type { EngineAndMode, ClusterKind } from '../../../cluster/servers/kind.ts';
import { requireInstallation } from '../../../cluster/servers/require-engine.ts';
import { replicationModes } from '../../../replication/modes.ts';
import { fixed } from '../shared/completes.ts';
import { findEngineByAlias } from '../shared/engine-names.ts';
import { completing, notOneOf, text, UsageError } from '../params.ts';

/** `--engine`, an option of `up`. */
export const engineOption = completing(
  fixed(...engineNames),
  text(
    'ENGINE',
    `the program that runs on the nodes: ${engineNames.join(', ')}; the default is ${builtInEngine}, which needs no installation`,
    parseEngine,
  ),
);

function parseEngine(given: string): string {
  if (engineNames.includes(given)) return given;
  throw new UsageError(notOneOf(engineNames).message, engineNames, findEngineByAlias(given));
}

/** The error names the mode and the engine, because the user may have asked for others. */
export function refuseRunning({ name, spec }: ClusterSummary, isOutdated: boolean): ReplabError {
  const database = findEngine(spec?.engine ?? '')?.database?.title;
  return new ReplabError('cluster-exists', {
    cluster: name,
    mode: spec?.mode ?? null,
    ...(database && { database }),
    ...(isOutdated && { isOutdated }),
  });
}

/** Kept data decide what the user does not name. Throws if the engine lacks the mode, or is not installed. */
export async function chooseKind(
  cluster: string,
  asked: Readonly<Record<keyof EngineAndMode, string | null>>,
  kept: EngineAndMode | null,
): Promise<ClusterKind> {
  const chosen = {
    mode: asked.mode ?? kept?.mode ?? replicationModes[0]!.name,
    engine: asked.engine ?? kept?.engine ?? builtInEngine,
  };
  for (const field of ['mode', 'engine'] as const) {
    if (kept !== null && kept[field] !== chosen[field])
      throw new ReplabError('kept-differs', { cluster, field, kept: kept[field], asked: chosen[field] });
  }
  const engine = findEngine(chosen.engine);
  if (engine !== null && !Object.hasOwn(engine.modes, chosen.mode)) {
    const message = `The engine ${engine.name} has no mode ${chosen.mode}; it has ${Object.keys(engine.modes).join(' and ')}.`;
    throw new ReplabError('usage', { command: 'up', message });
  }
  const kind = requireKind(chosen);
  // For kept data, the launch also looks where the server was last time.
  if (kept === null) await requireInstallation(kind.engine, process.env);
  return kind;
}

import { isHarmless, listClosedPorts, listNamedPorts } from '../../../src/app/project/closed-ports.ts';
import { readProjectFiles, type Launch } from '../../../src/app/project/launch.ts';
import { findHazards } from '../../../src/app/project/wrong-database.ts';
import { findEngineOf } from '../../../src/engines/engine-names.ts';

/** What the guard finds in the current directory, for a program on PostgreSQL. */
export function inspect(command: string, more: Partial<Launch> = {}) {
  const launch: Launch = {
    stores: [findEngineOf('postgres')],
    isEngineChosen: true,
    ignoresSecondStore: false,
    canAddRedis: true,
    isUpstream: false,
    fixedPort: null,
    env: [],
    commands: [command],
    optionsFile: undefined,
    ...more,
  };
  const project = readProjectFiles(launch);
  const named = listNamedPorts(project);
  const closed = listClosedPorts(launch, project, named);
  const hazards = findHazards(launch, project, named);
  const refusesWith = (ports: readonly number[]) =>
    hazards.some((one) => one.isCertain || !isHarmless(one, launch, named, ports));
  // `closed`: only a machine that cannot close ports refuses the start.
  const verdict = refusesWith(closed) ? 'refused' : refusesWith([]) ? 'closed' : 'safe';
  return { launch, project, named, closed, hazards, verdict };
}

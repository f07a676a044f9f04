import { listClosedPorts, listHarmful } from '../../../../../src/app/commands/shared/project/closed-ports.ts';
import { readProjectFiles, type Launch } from '../../../../../src/app/commands/shared/project/launch.ts';
import { findHazards } from '../../../../../src/app/commands/shared/project/wrong-database.ts';
import { findEngineOf } from '../../../../../src/engines/engine-names.ts';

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
  const closed = listClosedPorts(launch, project);
  const hazards = findHazards(launch, project);
  const refusesWith = (ports: readonly number[]) => listHarmful(hazards, launch, project, ports).length > 0;
  // `closed`: only a machine that cannot close ports refuses the start.
  const verdict = refusesWith(closed) ? 'refused' : refusesWith([]) ? 'closed' : 'safe';
  return { launch, project, closed, hazards, verdict };
}

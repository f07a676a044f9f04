/** Sets each variable that chooses the program's driver, such as DB_CLIENT, or says why the commands would miss the cluster. */
import { hasSql } from '../../../cluster/servers/engine-lists.ts';
import type { EngineDescriptor } from '../../../engines/engine-descriptor.ts';
import { choosesEngine, listDriverChoices } from '../../commands/shared/project/driver-variables.ts';
import type { ProjectVariable } from '../../commands/shared/project/env-files.ts';
import { commandKeys, type CommandDoubts } from './commands.ts';
import type { FoundFramework } from './frameworks.ts';
import type { Finding } from './project.ts';

export interface DriverDetection {
  readonly findings: readonly Finding[];
  readonly doubts: CommandDoubts;
}

/** `engine` is undefined if the user has to choose it. */
export function detectDrivers(
  variables: readonly ProjectVariable[],
  engine: EngineDescriptor | undefined,
  frameworks: readonly FoundFramework[],
): DriverDetection {
  if (engine !== undefined && !hasSql(engine)) return { findings: [], doubts: {} };
  const ofFrameworks = frameworks.flatMap(({ driver, marker }) => {
    const value = driver?.values[engine?.database!.schemes[0] ?? ''];
    return value === undefined ? [] : { name: driver!.name, value, source: marker };
  });

  const findings: Finding[] = [];
  const doubts: CommandDoubts = {};
  for (const [name, choices] of listDriverChoices([...variables, ...ofFrameworks])) {
    // The word for an engine differs between libraries, so only one from the project is certain.
    const fitting = engine && choices.find((choice) => choosesEngine(choice, engine));
    if (fitting !== undefined) {
      findings.push({ key: 'env', value: `${name}=${fitting.value}`, source: fitting.source });
      continue;
    }

    const { value, source } = choices[0]!;
    const doubt = `init does not know your program's word for ${engine?.title ?? 'the engine'}`;
    findings.push({ key: 'env', value: `${name}=${engine?.name ?? 'postgres'}`, source, doubt });
    const affected = choices.every((one) => /test/i.test(one.name + one.source))
      ? (['test'] as const)
      : commandKeys;
    for (const key of affected) doubts[key] ??= `${name} in ${source} chooses the driver ${value}`;
  }
  return { findings, doubts };
}

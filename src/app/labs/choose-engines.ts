import { usageError } from '../../cluster/control/errors/errors.ts';
import { isOwnLab } from '../commands/shared/lab-names.ts';
import { requireInstallation } from '../../cluster/installations/require-engine.ts';
import { findEngineOf } from '../../engines/engine-names.ts';
import { faultyLab, findLabOn, listLabEngines, type Opened } from './catalogue.ts';
import { engineOfLab, type Lab } from './lab.ts';

/** The lab for an engine, or as it is if none is named. Throws a usage error if the lab is not for the engine. */
export function requireLabOn(lab: Lab, engine: string | undefined, isCompared = false): Lab {
  const found = engine === undefined ? lab : findLabOn(lab, engine, isCompared);
  if (found !== null) return found;
  const advice = isOwnLab(lab.file)
    ? `\`replab lab list --engine ${engine}\` lists the labs that do.`
    : `To allow that, add ${findEngineOf(engine!).name} to \`engines: [ … ]\` in its front matter, and leave --engine out of its \`up\`.`;
  const message = `The lab ${lab.name} runs on ${listLabEngines(lab).join(', ')}, but not on ${engine}. ${advice}`;
  throw usageError('lab', message);
}

/** Each lab once for each engine. `choose` may leave a lab out, and a faulty version does not stop other labs. */
export function spreadOverEngines(
  opened: Opened,
  engines: readonly string[],
  choose: (lab: Lab, engine: string, isCompared: boolean) => Lab | null,
): Opened {
  if (engines.length === 0) return opened;
  const labs: Lab[] = [];
  const faulty = [...opened.faulty];
  for (const lab of opened.labs) {
    try {
      labs.push(...engines.flatMap((engine) => choose(lab, engine, engines.length > 1) ?? []));
    } catch (error) {
      faulty.push(faultyLab(lab.name, error));
    }
  }
  return { labs, faulty };
}

/** Throws `not-installed`, so that no lab runs before the user learns of a missing engine. */
export async function requireLabEngines(labs: readonly Lab[]): Promise<void> {
  for (const word of new Set(labs.map(engineOfLab)))
    await requireInstallation(findEngineOf(word), process.env, word);
}

/** Warns of each way in which a program may reach the user's own database. With `--check wrong-database`, it refuses the start. */
import { describeError, ReplabError } from '../../../cluster/control/errors/errors.ts';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import { findEngineOf } from '../../../engines/engine-names.ts';
import { findEngine } from '../../../engines/engines.ts';
import { findHazards } from '../../project/wrong-database.ts';
import type { Context } from '../command.ts';
import { isChecked, type CheckValues } from './check-option.ts';
import type { StartValues } from './up-options.ts';

type GuardedValues = StartValues & {
  readonly with?: string | null;
  readonly serve?: string | null;
  readonly upstream?: string | null;
};

/** `cluster`: the name for the new cluster, whose kept data may decide the engine. `argv`: the user's command, if any. */
export function guardDatabase(
  context: Context,
  cluster: string,
  options: GuardedValues,
  argv: readonly string[] = [],
): void {
  const kept = readRecord(clusterDir(context.root, cluster));
  const keptEngine = kept.type === 'record' ? findEngine(kept.record.spec.engine) : null;
  const stores = [keptEngine ?? findEngineOf(options.engine)];
  if (typeof options.with === 'string') stores.push(findEngineOf(options.with));

  const hazards = findHazards({
    stores,
    isEngineChosen: options.engine !== null || keptEngine !== null,
    ignoresSecondStore: context.ignoresSecondStore === true,
    isUpstream: Boolean(options.upstream),
    hasFixedPort: Boolean(options.port || options.upstream),
    env: options.env,
    commands: [options.setup ?? '', options.serve ?? '', context.fileCommand ?? argv.join(' ')],
    optionsFile: context.optionsFile,
  });
  for (const { detail, advice, isCertain } of hazards) {
    const error = new ReplabError('wrong-database', { detail, advice });
    if (isCertain) reportWrongDatabase(context, options, error);
    else context.warn(formatWarning(error));
  }
}

/** Throws the error with `--check wrong-database`, and else prints it as a warning. */
export function reportWrongDatabase(context: Context, options: CheckValues, error: ReplabError): void {
  if (isChecked(options, 'wrong-database')) throw error;
  context.warn(`${formatWarning(error)} \`--check wrong-database\` makes this an error.`);
}

function formatWarning(error: ReplabError): string {
  const { what, why, fix } = describeError(error);
  return `${what} ${why} ${fix}`;
}

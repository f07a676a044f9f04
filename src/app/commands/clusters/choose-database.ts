import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import type { Engine } from '../../../cluster/servers/kind.ts';
import type { ClusterSpec } from '../../../model/spec.ts';

/** The part of the specification that `--database` decides. Kept data keep their database. */
export function chooseDatabase(
  { databaseNames: names, name: engine }: Engine,
  asked: string | null,
  kept: ClusterSpec | undefined,
): Pick<ClusterSpec, 'database'> {
  if (asked === null) return kept?.database === undefined ? {} : { database: kept.database };
  if (names === undefined)
    throw usageError(
      'up',
      `--database does not work with the engine ${engine}, which has no named databases.`,
    );
  if (!names.pattern.test(asked)) throw usageError('up', `--database must be ${names.expected}.`);
  const before = kept?.database ?? names.fallback;
  if (kept !== undefined && before !== asked)
    throw new ReplabError('kept-differs', { cluster: kept.name, field: 'database', kept: before, asked });
  return asked === names.fallback ? {} : { database: asked };
}

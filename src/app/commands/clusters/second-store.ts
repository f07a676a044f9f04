/** `--with` gives a program a second store: an ordinary Redis cluster beside its SQL database, which is the main store. */
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { formatEngineFlags, hasSql } from '../../../cluster/servers/engine-lists.ts';
import { readChoice } from '../../../cluster/servers/server-choice.ts';
import { engineWords, findEngineOf, secondStoreWords } from '../../../engines/engine-names.ts';
import { engines } from '../../../engines/engines.ts';
import { parsedOption, UsageError, withCompletion } from '../../cli/params.ts';
import { fixedAnd } from '../../cli/completes.ts';
import { listDownloadWords, parseEngineWord } from '../shared/engine-option.ts';

const mainEngines = engines.filter((engine) => engine.database !== null && hasSql(engine));

export const withOption = withCompletion(
  fixedAnd([...secondStoreWords, 'none'], () => listDownloadWords(secondStoreWords)),
  parsedOption(
    'ENGINE',
    `a second store beside the SQL database: ${secondStoreWords.join(' or ')}; \`none\` overrides replab.yaml`,
    parseSecondStore,
  ),
);

function parseSecondStore(given: string): string | null {
  if (given === 'none') return null;
  if (secondStoreWords.includes(readChoice(given).product)) return parseEngineWord(given);
  throw new UsageError(
    `${secondStoreWords.join(' or ')}, perhaps with @VERSION. The only supported pair is an SQL database in --engine with one of these`,
    secondStoreWords,
  );
}

/** The engines of a program's stores, the main one first. Throws `usage` for an unsupported pair. */
export function listStores(
  command: string,
  options: Readonly<Record<'engine' | 'with', string | null>>,
): readonly string[] {
  const main = findEngineOf(options.engine);
  if (options.with === null) return [main.name];
  if (mainEngines.includes(main)) return [main.name, findEngineOf(options.with).name];
  throw usageError(
    command,
    `--with needs an SQL database as the main store: ${formatEngineFlags(mainEngines)}. To start only one store, name it in --engine, and remove --with or pass \`--with none\`.`,
  );
}

/** Splits a value of `--only`, such as `redis:3`, into the engine of a store and the rest. */
export function splitStore(given: string): { readonly store: string | null; readonly rest: string } {
  const [word = ''] = given.split(':');
  return engineWords.includes(word)
    ? { store: findEngineOf(word).name, rest: given.slice(word.length + 1) }
    : { store: null, rest: given };
}

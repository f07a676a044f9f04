/** `--with` gives a program a second store: an ordinary Redis cluster beside its SQL database, which is the main store. */
import { readChoice } from '../../../cluster/servers/server-choice.ts';
import { secondStoreWords } from '../../../engines/engine-names.ts';
import { parsedOption, UsageError, withCompletion } from '../../cli/params.ts';
import { fixedAnd } from '../../cli/completes.ts';
import { listDownloadWords, parseEngineWord } from '../shared/engine-option.ts';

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

export function nameSecondCluster(main: string): string {
  return `${main}-redis`;
}

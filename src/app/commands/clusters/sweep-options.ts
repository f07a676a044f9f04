import { usageError } from '../../../cluster/control/errors/errors.ts';
import { findsCommits } from '../../../cluster/servers/engine-lists.ts';
import { engines } from '../../../engines/engines.ts';
import { closestWord } from '../../../lib/closest-word.ts';
import { findSpelled } from '../../../lib/spelling.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import {
  flag,
  integerOr,
  lasting,
  parsedOption,
  repeated,
  text,
  UsageError,
  withCompletion,
} from '../params.ts';
import { files, fixed } from '../shared/completes.ts';
import { findEngineOf } from '../shared/engine-names.ts';
import { seriesOptions } from './series-options.ts';
import { serveOptions, shellOption } from './serve-options.ts';
import type { StartValues } from './up-options.ts';
import { sweptEffects, type Selection } from '../../programs/sweep/plan.ts';

/** The engines in whose protocols replab can find commits. */
export const sweptEngines = engines.filter(findsCommits).map(({ name }) => name);

export const sweepOptions = {
  strict: flag('answer "not decided" for each doubt and each run that stopped halfway, until you accept it'),
  ...seriesOptions,
  only: repeated(
    withCompletion(
      fixed(...sweptEffects),
      parsedOption(
        'N:TRAP',
        'try only this commit or trap: 3:lose-reply, 3, or lose-request',
        parseSelection,
      ),
    ),
  ),
  match: text(
    'PATTERN',
    'try and count only the commits with this table, or this part of a statement; * is any text',
  ),
  sample: integerOr(
    'try at most this many commits of one statement; --seed chooses them',
    1,
    Number.MAX_SAFE_INTEGER,
    3,
  ),
  ignore: repeated(text('TABLE[.COLUMN]', 'do not compare this table, column or key; * is any text')),
  verify: shellOption(
    'judge the data with this shell command, and compare nothing; exit 0 means that they are right',
  ),
  ...serveOptions,
  'keep-server': flag('start the server once, and not for each run; it has to reconnect after each reset'),
  'before-each': shellOption(
    'run this shell command before each run, to clean up state outside the database',
  ),
  'leave-up': flag(
    'stop at the first finding or failed clean run, and keep the cluster running with its data',
  ),
  report: repeated(
    withCompletion(files, text('FILE', 'write the page of the sweep, as `replab report` does')),
  ),
  timeout: lasting(
    'the longest time for the set-up, and for each run (default: only after a trap, three times a clean run plus 15s)',
  ),
};

export function requireSweepable({ engine }: StartValues): void {
  if (!sweptEngines.includes(findEngineOf(engine).name))
    throw usageError(
      'sweep',
      `A sweep does not work with --engine ${engine}, because replab cannot find commits in its protocol. It works with the engines ${joinWithAnd(sweptEngines)}.`,
    );
}

function parseSelection(given: string): Selection {
  const [, head = '', word = ''] = /^([1-9]\d{0,8}(?::|$))?(.*)$/s.exec(given)!;
  const commit = head === '' ? null : Number(head.replace(':', ''));
  const effect = sweptEffects.find((one) => one === findSpelled(word, sweptEffects)) ?? null;
  if (effect !== null || (commit !== null && word === '')) return { commit, effect };
  const meant = closestWord(word, sweptEffects);
  throw new UsageError(
    'the number of a commit, lose-reply or lose-request, or both as in 3:lose-reply',
    [],
    meant === null ? null : `${head}${meant}`,
  );
}

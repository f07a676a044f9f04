import { usageError } from '../../../cluster/control/errors/errors.ts';
import { findsCommits } from '../../../cluster/servers/engine-lists.ts';
import { findEngineOf, secondStoreWords } from '../../../engines/engine-names.ts';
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
  span,
  text,
  UsageError,
  withCompletion,
} from '../../cli/params.ts';
import { files, fixed } from '../../cli/completes.ts';
import { seriesOptions } from './series-options.ts';
import { serveOptions, shellOption } from './serve-options.ts';
import { splitStore } from '../stores/store-names.ts';
import type { StartValues } from '../../commands/clusters/up-options.ts';
import { sweptEffects, type Selection } from '../sweep/plan.ts';

const defaultHoldMs = 6000;

/** The engines in whose protocols replab can find commits. */
export const sweptEngines = engines.filter(findsCommits).map(({ name }) => name);

export const sweepOptions = {
  strict: flag(
    'exit with 2 (not decided) for each uncertain result or run that stopped halfway, unless accepted; this is the default',
  ),
  'no-strict': flag('let runs that stopped halfway pass, and only warn of most uncertain results'),
  ...seriesOptions,
  only: repeated(
    withCompletion(
      fixed(...sweptEffects, ...secondStoreWords),
      parsedOption(
        'N:TRAP',
        'test only this commit or trap: 3:lose-reply, 3, lose-request, or slow-reply; for the store of --with: redis, or redis:3',
        parseSelection,
      ),
    ),
  ),
  match: text(
    'PATTERN',
    'test and count only commits that match this table or statement text; * is a wildcard',
  ),
  sample: integerOr(
    'test at most this many commits per statement, chosen by --seed',
    1,
    Number.MAX_SAFE_INTEGER,
    3,
  ),
  ignore: repeated(text('TABLE[.COLUMN]', 'do not compare this table, column or key; * is a wildcard')),
  cache: repeated(text('PATTERN', 'keys that may be absent, but are compared if present; * is a wildcard')),
  verify: shellOption(
    'validate the data with this shell command instead of comparing it; exit code 0 passes',
  ),
  ...serveOptions,
  'keep-server': flag('reuse one server process for all runs; it must reconnect after each reset'),
  'skip-startup': flag('do not test the commits that the server makes at its start, before the command'),
  'before-each': shellOption(
    'run this shell command before each run, to clean up state outside the database',
  ),
  'leave-up': flag(
    'stop at the first finding or failed clean run, and keep the cluster running with its data',
  ),
  report: repeated(withCompletion(files, text('FILE', 'write an HTML report of the sweep'))),
  hold: span('the longest delay of a commit by a slow trap; it must exceed your timeout', defaultHoldMs),
  timeout: lasting(
    'timeout for setup and for each run, to which a slow trap adds its delay (default: only after a trap, three times a clean run plus 15s)',
  ),
};

export function requireSweepable({ engine }: StartValues): void {
  if (!sweptEngines.includes(findEngineOf(engine).name))
    throw usageError(
      'sweep',
      `A sweep does not work with --engine ${engine}, because replab cannot find commits in its protocol. It works with the engines ${joinWithAnd(sweptEngines)}. On any other database, \`replab drill --only lose-reply\` finds retries that write twice: see \`replab help drills\`.`,
    );
}

function parseSelection(given: string): Selection {
  const { store, rest } = splitStore(given);
  const [, head = '', word = ''] = /^([1-9]\d{0,8}(?::|$))?(.*)$/s.exec(rest)!;
  const commit = head === '' ? null : Number(head.replace(':', ''));
  const effect = sweptEffects.find((one) => one === findSpelled(word, sweptEffects)) ?? null;
  if (effect !== null || ((commit ?? store) !== null && word === '')) return { store, commit, effect };
  const meant = closestWord(word, sweptEffects);
  throw new UsageError(
    `the number of a commit, a trap (${sweptEffects.join(', ')}), or both as in 3:lose-reply`,
    [],
    meant === null ? null : given.slice(0, -word.length) + meant,
  );
}

import { usageError } from '../../../cluster/control/errors/errors.ts';
import { findKind, nameDefaultMode } from '../../../engines/engines.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { checkedEngines, requireStandbys } from '../../programs/run/start-check.ts';
import type { Context, ValuesOf } from '../command.ts';
import { choice, repeated, text, UsageError } from '../params.ts';
import { findEngineOf } from '../shared/engine-names.ts';
import { pickModeOptions } from '../shared/mode-options.ts';
import { acceptOptions } from './accept-options.ts';
import type { StartValues } from '../clusters/up-options.ts';

export const readCheckOptions = {
  check: choice(
    'stale-reads|none',
    `report replica reads that missed the program's own writes, and exit with 1; on ${joinWithAnd(checkedEngines.map(({ title }) => title))}`,
    ['stale-reads', 'none'],
  ),
  allow: repeated(
    text('PATTERN', 'allow stale reads by statements that contain this text; * is a wildcard', (given) => {
      if (given.trim() !== '') return given;
      throw new UsageError("a part of a statement, such as 'from feed'");
    }),
  ),
  ...acceptOptions,
};

/** Refuses before the start, unless kept data may decide the engine. */
export function requireCheckable(
  context: Context,
  options: StartValues & ValuesOf<typeof readCheckOptions>,
): void {
  if (options.check === null && options.allow.length > 0)
    context.announce('warning: --allow has no effect without --check stale-reads.');
  if (options.accept && options.check !== 'stale-reads')
    throw usageError(
      'run',
      '--accept needs --check stale-reads, because a run has no other results to accept.',
    );
  if (options.check !== 'stale-reads' || typeof context.typedCluster === 'string') return;
  const engine = findEngineOf(options.engine);
  const kind = findKind({ engine: engine.name, mode: options.mode ?? nameDefaultMode(engine) });
  if (kind !== null) requireStandbys(kind, pickModeOptions(options));
}

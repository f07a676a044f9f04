import { usageError } from '../../../cluster/control/errors/errors.ts';
import { findEngineOf } from '../../../engines/engine-names.ts';
import { findKind, nameDefaultMode } from '../../../engines/engines.ts';
import { requireStandbys } from '../../programs/run/start-check.ts';
import type { Context, ValuesOf } from '../command.ts';
import { repeated, text, UsageError } from '../params.ts';
import { pickModeOptions } from '../shared/mode-options.ts';
import { acceptOptions } from './accept-options.ts';
import { defineCheckOption, isChecked } from '../clusters/check-option.ts';
import type { StartValues } from '../clusters/up-options.ts';

export const readCheckOptions = {
  check: defineCheckOption('run'),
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
  const checksReads = isChecked(options, 'stale-reads');
  if (!checksReads && !options.check.includes('none') && options.allow.length > 0)
    context.announce('warning: --allow has no effect without --check stale-reads.');
  if (options.accept && !checksReads)
    throw usageError(
      'run',
      '--accept needs --check stale-reads, because a run has no other results to accept.',
    );
  if (!checksReads || typeof context.typedCluster === 'string') return;
  const engine = findEngineOf(options.engine);
  const kind = findKind({ engine: engine.name, mode: options.mode ?? nameDefaultMode(engine) });
  if (kind !== null) requireStandbys(kind, pickModeOptions(options));
}

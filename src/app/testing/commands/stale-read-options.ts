import { findEngineOf } from '../../../engines/engine-names.ts';
import { findKind, nameDefaultMode } from '../../../engines/engines.ts';
import type { CheckedCluster } from '../run/start-check.ts';
import type { Context } from '../../cli/command.ts';
import { repeated, text, UsageError } from '../../cli/params.ts';
import { pickModeOptions } from '../../commands/shared/mode-options.ts';
import { acceptOptions } from './accept-options.ts';
import { defineCheckOption } from '../../commands/clusters/check-option.ts';
import type { StartValues } from '../../commands/clusters/up-options.ts';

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

/** The cluster that the options describe, so that a mistake is refused before the start. Null if kept data may decide. */
export function predictCluster(context: Context, options: StartValues): CheckedCluster | null {
  if (typeof context.typedCluster === 'string') return null;
  const engine = findEngineOf(options.engine);
  const kind = findKind({ engine: engine.name, mode: options.mode ?? nameDefaultMode(engine) });
  return kind && { kind, spec: { options: pickModeOptions(options), lagMs: options.lag?.delayMs ?? 0 } };
}

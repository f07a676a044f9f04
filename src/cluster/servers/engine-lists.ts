import { joinWithAnd } from '../../lib/text.ts';
import type { Engine, EngineMode } from './kind.ts';

/** `PostgreSQL, Redis and the built-in nodes`: those of `engines` that have an ability. */
export function nameEngines(engines: readonly Engine[], has: (engine: Engine) => boolean): string {
  const able = engines.filter(has);
  const builtIn = able.some(({ database }) => database === null) ? ['the built-in nodes'] : [];
  return joinWithAnd([...able.flatMap(({ database }) => database?.title ?? []), ...builtIn]);
}

/** The options that choose one of these engines, in backquotes and joined by `or`. */
export function formatEngineFlags(engines: readonly Engine[]): string {
  return engines.map(({ name }) => `\`--engine ${name}\``).join(' or ');
}

export function findsCommits({ wire }: Engine): boolean {
  return wire !== undefined;
}

/** An engine has an ability if one of its modes has it. */
export function inAnyMode(has: (mode: EngineMode) => boolean): (engine: Engine) => boolean {
  return ({ modes }) => Object.values(modes).some(has);
}

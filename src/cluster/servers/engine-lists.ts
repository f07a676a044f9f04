import { joinWithAnd } from '../../lib/text.ts';
import type { Engine, EngineMode } from './kind.ts';

/** `PostgreSQL, Redis and the built-in nodes`: those of `engines` that have an ability. */
export function nameEngines(engines: readonly Engine[], has: (engine: Engine) => boolean): string {
  const titles = engines.filter(has).map(({ productTitle }) => productTitle);
  const builtIn = titles.includes(undefined) ? ['the built-in nodes'] : [];
  return joinWithAnd([...titles.filter((title) => title !== undefined), ...builtIn]);
}

/** The options that choose one of these engines, in backquotes and joined by `or`. */
export function formatEngineFlags(engines: readonly Pick<Engine, 'name'>[]): string {
  return engines.map(({ name }) => `\`--engine ${name}\``).join(' or ');
}

export function findsCommits({ wire }: Pick<Engine, 'wire'>): boolean {
  return wire !== undefined;
}

/** An SQL server. The built-in nodes have tables too, but no grammar of a client protocol. */
export function hasSql({ sql }: Pick<Engine, 'sql'>): boolean {
  return sql.grammar !== undefined;
}

/** An engine has an ability if one of its modes has it. */
export function inAnyMode(has: (mode: EngineMode) => boolean): (engine: Engine) => boolean {
  return ({ modes }) => Object.values(modes).some(has);
}

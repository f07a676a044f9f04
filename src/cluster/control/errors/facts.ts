import { formatDuration, parseDuration } from '../../../lib/duration.ts';
import { decodeAdvice, formatAdvice, type Advice } from '../../../lib/advice.ts';
import type { Facts } from '../message.ts';

type Count = 'shard' | 'shards' | 'copies' | 'line' | 'pid' | 'port' | 'reaped' | 'withinMs' | 'exitCode';
type Limit = 'allowed' | 'clients' | 'most' | 'openFiles' | 'freeKiB';
type RequestFlag = 'reads' | 'sql' | 'perhaps' | 'keptChanging' | 'countsVotes';
type ClusterFlag = 'starting' | 'ending' | 'exists' | 'keepsData' | 'needsAnyNode';

/** The type of each fact that is not a text. */
type FactTypes = Record<Count | Limit, number> &
  Record<RequestFlag | ClusterFlag | `is${Capitalize<string>}`, boolean> &
  Record<'nodes' | 'needed' | 'missing' | 'found' | 'known', number | string> & {
    /** The releases declare any scalar for it. */
    detail: string | number | boolean;
    remedy: Advice;
    fault: readonly [kind: string, ...words: string[]];
  };

type Value<Name> = (Name extends keyof FactTypes ? FactTypes[Name] : string) | null;

/** Every error takes these. */
type CommonFact = 'cluster' | 'node' | 'shard' | 'detail' | 'log';
/** The cause that a look at the cluster has found, and the command that ends it. */
export type CauseFact = 'because' | 'remedy';
/** The facts about a request, whichever error ends it. */
export type RequestFact = 'key' | 'sql' | 'reads' | 'state' | 'database' | 'program';

export type ErrorFacts<Name extends string = never> = { readonly [N in Name | CommonFact]?: Value<N> };

/** Each name must be present, so a row can only call a function whose facts it takes. */
export type RowFacts<Name extends string = never> = ErrorFacts & {
  readonly [N in Name]: Value<N> | undefined;
};

/** Also refuses other names in a variable or a spread, which TypeScript's own check lets pass. */
export type OnlyFacts<Given, Name extends string> = Given &
  NoInfer<ErrorFacts<Name> & Record<Exclude<NamesIn<Given>, Name | CommonFact>, never>>;
type NamesIn<Union> = Union extends unknown ? keyof Union : never;

/** The released form, in JSON and between processes. `within` stands for `withinMs`, and `text` for `fault`. */
export type PublishedFacts<Name extends string> = {
  readonly [N in Exclude<Name, 'withinMs' | 'fault'> | CommonFact]?: N extends 'remedy' ? string : Value<N>;
};

export function publishFacts(given: ErrorFacts<'remedy' | 'withinMs' | 'fault'>): Facts {
  const { withinMs: _withinMs, fault: _fault, ...facts } = given;
  // A program that uses the library gives its remedy as a text.
  return (facts.remedy?.words ? { ...facts, remedy: formatAdvice(facts.remedy) } : facts) as Facts;
}

/** The inverse of `publishFacts`, for errors from another process, which may run an older release. */
export function restoreFacts(facts: Facts): ErrorFacts {
  const { remedy, within, text } = facts;
  const [, command, cluster, rest] = /^replab (\S+) -c (\S+)(.*)$/.exec(String(remedy)) ?? [];
  const units = typeof within === 'string' ? within.split(' ') : null;
  return {
    ...facts,
    ...(cluster !== undefined && { remedy: decodeAdvice(`${command}${rest}`, cluster) }),
    ...(units !== null && { withinMs: units.reduce((sum, unit) => sum + (parseDuration(unit) ?? 0), 0) }),
    ...(typeof text === 'string' && { fault: text.split(' ') }),
  } as ErrorFacts;
}

export function describeLimit(withinMs: number): { readonly within: string; readonly withinMs: number } {
  return { within: formatDuration(withinMs), withinMs };
}

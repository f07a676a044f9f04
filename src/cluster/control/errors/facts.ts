/**
 * The types of *facts*: the named values that an error is thrown with, and that fill its texts, such as
 * `{ node: 'n2', port: 5432 }`.
 *
 * Each error's definition lists the names of its facts. Every fact is optional, and is a string unless `FactTypes` says
 * otherwise. The types here make the compiler reject any other name, so a misspelt fact cannot reach a message as
 * "undefined".
 */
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
    remedy: Advice;
    fault: readonly [kind: string, ...words: string[]];
  };

type Value<Name> = (Name extends keyof FactTypes ? FactTypes[Name] : string) | null;

/** Every error takes these. */
type CommonFact = 'cluster' | 'node' | 'shard' | 'detail' | 'log';
/** The cause that a diagnosis of the cluster has found, and the command that ends it. */
export type CauseFact = 'because' | 'remedy';
/** The facts about a request, whichever error ends it. */
export type RequestFact = 'key' | 'sql' | 'reads' | 'state' | 'database' | 'program';

/** The facts as they are thrown. */
export type ErrorFacts<Name extends string = never> = { readonly [N in Name | CommonFact]?: Value<N> };

/**
 * The facts as a definition's texts get them. Each name is required, although its value may be undefined. So the
 * compiler rejects a call of a helper that reads a fact which the error does not declare.
 */
export type DefinitionFacts<Name extends string = never> = ErrorFacts & {
  readonly [N in Name]: Value<N> | undefined;
};

/**
 * The type of a parameter that takes facts. TypeScript itself rejects an unknown name only in an object literal. This
 * type rejects it also in a variable or a spread. That does not work as a return type, so a function that collects
 * facts declares no return type, or passes its result through `checkCause`.
 */
export type OnlyFacts<Given, Name extends string> = Given &
  NoInfer<ErrorFacts<Name> & Record<Exclude<NamesIn<Given>, Name | CommonFact>, never>>;
type NamesIn<Union> = Union extends unknown ? keyof Union : never;

/**
 * The public form, with only scalars. JSON, the library, the control socket and IPC all use it. `remedy` is a command line
 * here, the text `within` replaces `withinMs`, and `text` replaces `fault`.
 */
export type PublishedFacts<Name extends string> = {
  readonly [N in Exclude<Name, 'withinMs' | 'fault'> | CommonFact]?: N extends 'remedy' ? string : Value<N>;
};

export function publishFacts(given: ErrorFacts<'remedy' | 'withinMs' | 'fault'>): Facts {
  const { withinMs: _withinMs, fault: _fault, ...facts } = given;
  // A program that uses the library gives its remedy as a text.
  return (facts.remedy?.words ? { ...facts, remedy: formatAdvice(facts.remedy) } : facts) as Facts;
}

/** The inverse of `publishFacts`, for errors from another process. */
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

/** A time limit as facts, in both forms. */
export function describeLimit(withinMs: number): { readonly within: string; readonly withinMs: number } {
  return { within: formatDuration(withinMs), withinMs };
}

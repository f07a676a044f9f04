import { diskActions, nodeActions, promotionWays, type Method, type Methods } from './message.ts';
import { copyNamePattern } from './state-dir.ts';

/** The longest time for a fault or a pause that ends by itself: a year. */
export const longestForMs = 365 * 24 * 3_600_000;

type Check = (value: unknown) => boolean;

/**
 * Whether the parameters from a socket match the type of the method. The content of a fault is checked later, by the
 * parser of faults.
 */
export function isParamsOf(method: Method, params: object): boolean {
  const fields = shapes[method] as Readonly<Record<string, Check>>;
  return Object.entries(fields).every(([name, fits]) => fits((params as Record<string, unknown>)[name]));
}

const shapes: { readonly [M in Method]: { readonly [F in keyof Methods[M]['params']]-?: Check } } = {
  hello: {},
  ready: {},
  snapshot: { fresh: isFlag },
  watch: { everyMs: isNumber },
  events: { after: isNumber, follow: isFlag },
  fault: {
    fault: (value) => isObject(value) && isText(value['kind']),
    add: isFlagIfAny,
    forMs: isDurationIfAny,
  },
  heal: { ids: (value) => value === null || (Array.isArray(value) && value.every(isText)) },
  node: {
    action: isOneOf(nodeActions),
    nodes: (value) => Array.isArray(value) && value.every(isText),
    process: isFlagIfAny,
    wipe: isFlagIfAny,
    forMs: isDurationIfAny,
  },
  'node-add': { region: isTextOrNull, bandwidth: isTextOrNull },
  'node-keys': { node: isText },
  repair: { nodes: (value) => Array.isArray(value) && value.every(isText) },
  skip: { node: isText },
  'node-rm': { node: isText, force: isFlagIfAny },
  disk: {
    action: isOneOf(diskActions),
    node: isText,
    name: (value) => isText(value) && copyNamePattern.test(value),
  },
  reset: {},
  promote: {
    node: (value) => value === null || isText(value),
    shard: isCountIfAny,
    force: isFlag,
    way: (value) => value === undefined || isOneOf(promotionWays)(value),
    killsOld: isFlagIfAny,
  },
  set: {
    settings: (value) => isObject(value) && Object.values(value).every(isText),
    expected: (value) => value === undefined || isObject(value),
  },
  load: { plan: isPlan, pid: isNumber },
  'load-end': { id: isText, figures: isFacts },
  'load-start': { plan: isPlan, withinMs: isNumber },
  'load-stop': { id: isTextOrNull },
  loads: {},
  down: { keep: isFlag },
};

function isOneOf(words: readonly string[]): Check {
  return (value) => words.some((word) => word === value);
}

function isFlagIfAny(value: unknown): boolean {
  return value === undefined || isFlag(value);
}

function isDurationIfAny(value: unknown): boolean {
  return (
    value === undefined || (isNumber(value) && (value as number) > 0 && (value as number) <= longestForMs)
  );
}

function isCountIfAny(value: unknown): boolean {
  return value === undefined || (isNumber(value) && (value as number) >= 0);
}

function isFlag(value: unknown): boolean {
  return typeof value === 'boolean';
}

/** Checks only the workload. The process of the load uses the other fields. */
function isPlan(value: unknown): boolean {
  return isObject(value) && isText(value['workload']);
}

function isFacts(value: unknown): boolean {
  return isObject(value) && Object.values(value).every((fact) => fact === null || typeof fact !== 'object');
}

function isNumber(value: unknown): boolean {
  return Number.isSafeInteger(value);
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isTextOrNull(value: unknown): boolean {
  return value === null || isText(value);
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

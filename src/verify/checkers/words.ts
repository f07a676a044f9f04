/** Formats operations and keys for the sentences that explain a violation, and for its drawing. */
import { keyText } from '../history/events.ts';
import type { Operation } from '../history/operation.ts';
import { onlyKey } from '../history/steps.ts';
import { isList, printValue, type Value } from '../history/value.ts';
import { pluralOf } from '../../lib/text.ts';

/** Describes an operation as lanes show it: `write x=1`, `read x → nil`, `append x 3, read y → [1]`. */
export function labelOf(operation: Operation): string {
  const { f, key, input, output, outcome, node } = operation;
  const done = outcome === 'ok';
  const at = node === null ? '' : ` @${node}`;
  if (f === 'txn') {
    const steps = isList(output) ? output : [];
    return `${steps.map((step) => transactionStepLabel(step, done)).join(', ') || 'nothing'}${at}`;
  }
  return `${stepLabel(f, key ?? onlyKey, done ? output : input, input, done)}${at}`;
}

function transactionStepLabel(step: Value, done: boolean): string {
  const [f, key, value] = isList(step) ? step : [];
  const name = f === 'r' ? 'read' : f === 'w' ? 'write' : keyText(f ?? null);
  return stepLabel(name, keyText(key ?? null), value ?? null, value!, done);
}

const readNames = ['read', 'get', 'r', 'read-all', 'final-read'];

function stepLabel(f: string, key: string, value: Value, input: Value, done: boolean): string {
  const of = key === onlyKey ? '' : ` ${key}`;
  if (readNames.includes(f)) return `read${of} → ${done ? shortenValue(value) : '?'}`;
  if (f === 'cas' && isList(input)) return `cas${of} ${printValue(input[0]!)}=>${printValue(input[1]!)}`;
  if (f === 'write' || f === 'w' || f === 'put') return `write${of}=${shortenValue(input)}`;
  return input === null ? `${f}${of}` : `${f}${of} ${shortenValue(input)}`;
}

const maxElements = 4;
const maxLetters = 30;

/** Cuts a long list or string to its end, because that is where reads differ. */
function shortenValue(value: Value): string {
  if (typeof value === 'string' && value.length > maxLetters) {
    return `"… ${value.slice(-maxLetters)}"`;
  }
  if (!isList(value) || value.length <= maxElements) return printValue(value);
  return `[… ${value.slice(-maxElements).map(printValue).join(' ')}]`;
}

/** `"write x=1 @n0"`, without its client. */
export function quoteOperation(operation: Operation): string {
  return `"${labelOf(operation)}"`;
}

/** `"write x=1" of process 3 (line 12)`. */
export function describeOperation(operation: Operation): string {
  const { process, session, line, isDrawn = false } = operation;
  const [label, isNamed] = [quoteOperation(operation), session !== String(process)];
  // The label of a final read names its node already.
  if (isDrawn) return isNamed && !operation.final ? `${label} of ${session}` : label;
  return `${label} of ${isNamed ? session : `process ${process}`} (line ${line})`;
}

/**
 * Inflects the noun for an observation: `read of a counter, or turn of a lock` becomes
 * `reads of a counter, or turns of a lock`.
 */
export function nounFor(number: number, singular: string): string {
  if (number === 1) return singular;
  return singular.replaceAll(/(?:^|, or )\w+/g, pluralOf);
}

const listedMax = 6;

/**
 * Describes several operations. If there are many it names only the last ones, because those show the contradiction.
 */
export function listed(operations: readonly Operation[]): string {
  const names = operations.slice(-listedMax).map(describeOperation).join('; ');
  return operations.length > listedMax ? `the last of them are ${names}` : names;
}

/**
 * "`x` = 3", or "the value 3" if the history has only one key. The backquotes keep the key as it is at the start of a
 * sentence.
 */
export function keyIs(key: string, value: Value): string {
  return key === onlyKey ? `the value ${printValue(value)}` : `\`${key}\` = ${printValue(value)}`;
}

/** "`x` was 3". The caller adds when this was so. */
export function keyWas(key: string, value: Value): string {
  return `${key === onlyKey ? 'the value' : `\`${key}\``} was ${printValue(value)}`;
}

export function ofKey(key: string): string {
  return key === onlyKey ? '' : ` of ${key}`;
}

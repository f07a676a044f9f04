import { linesInOrder } from './in-order.ts';
import { HistoryMistake } from './mistake.ts';
import type { Operation } from './operation.ts';
import { onlyKey, stepsOf, type KeyStep } from './steps.ts';
import { isList, type Value } from './value.ts';

/** The values of `elle-cli --model` that replab can write a history for. */
export type ElleModel = 'list-append' | 'rw-register';

/**
 * Writes a history for elle-cli, with one map on each line and every operation as a transaction. It is EDN, because the
 * JSON reader of elle-cli turns texts into keywords in some places. Throws HistoryMistake for a step that the model
 * lacks.
 */
export function writeElle(operations: readonly Operation[], model: ElleModel): string {
  return linesInOrder(operations)
    .map(({ operation, completes }, index) => {
      const type = completes ? operation.outcome : 'invoke';
      const micro = microOps(operation, type === 'ok', model);
      return `{:index ${index} :type :${type} :process ${operation.process} :f :txn :value [${micro.join(' ')}]}\n`;
    })
    .join('');
}

function microOps(operation: Operation, completed: boolean, model: ElleModel): readonly string[] {
  // `stepsOf` leaves out the reads of an operation that is not `ok`. Its invocation needs them, so it is read as if
  // it were `ok`.
  const steps = stepsOf(operation.outcome === 'ok' ? operation : { ...operation, outcome: 'ok' });
  return steps.map((step) => microOp(step, completed, model, operation.line));
}

function microOp(step: KeyStep, completed: boolean, model: ElleModel, line: number): string {
  const { kind, value } = step;
  const key = edn(step.key === onlyKey ? 'x' : step.key);
  if (kind === 'read') return `[:r ${key} ${completed ? edn(value) : 'nil'}]`;
  if (kind === 'append' && model === 'list-append') return `[:append ${key} ${edn(value)}]`;
  if (kind === 'write' && model === 'rw-register') return `[:w ${key} ${edn(value)}]`;
  throw new HistoryMistake(
    line,
    `a ${kind} is nothing that elle-cli's ${model} knows; expected transactions`,
  );
}

/** Writes keywords as texts too, because elle-cli only has to distinguish them. */
function edn(value: Value): string {
  if (value === null) return 'nil';
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object') return String(value);
  if (isList(value)) return `[${value.map(edn).join(' ')}]`;
  return `{${Object.entries(value)
    .map(([name, field]) => `${JSON.stringify(name)} ${edn(field)}`)
    .join(' ')}}`;
}

import type { Form } from './edn.ts';
import { canonicalName, isFields } from './events.ts';
import { isClientAction } from './steps.ts';

/**
 * Returns a function that gives a client whose process is a text a number, and its name as the session. It returns null
 * for a process that is no client: it never does what clients do, and it only has lines of the type `info` or is called
 * nemesis. `used`: the numbers of the other clients.
 */
export function numberProcesses(
  forms: Iterable<Form>,
  used: ReadonlySet<number>,
): (form: Form) => Form | null {
  const clients = new Set<string>();
  const taken = new Set(used);
  for (const { value } of forms) {
    if (!isFields(value)) continue;
    const { process, type, f } = value;
    if (typeof process !== 'string' || clients.has(process)) continue;
    const isInfo = typeof type === 'string' && type.toLowerCase() === 'info';
    const actsAsClient = typeof f === 'string' ? isClientAction(canonicalName(f)) : !isInfo;
    // A nemesis may add nodes.
    if (/nemesis/i.test(process) ? actsAsClient && !isInfo && f !== 'add' : actsAsClient || !isInfo)
      clients.add(process);
  }
  const numbers = new Map(
    [...clients].filter((name) => /^(0|[1-9]\d{0,14})$/.test(name)).map((name) => [name, Number(name)]),
  );
  for (const number of numbers.values()) taken.add(number);
  let next = 0;
  for (const name of clients) {
    if (numbers.has(name)) continue;
    while (taken.has(next)) next += 1;
    taken.add(next);
    numbers.set(name, next);
  }
  return ({ value, line }) => {
    if (!isFields(value) || typeof value['process'] !== 'string') return null;
    const process = numbers.get(value['process']);
    return process === undefined
      ? null
      : { line, value: { ...value, process, session: value['session'] ?? value['process'] } };
  };
}

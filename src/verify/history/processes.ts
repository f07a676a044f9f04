/**
 * Some histories give their processes names instead of numbers. A name may be a client, such as `alice`, or a source of
 * faults, such as `nemesis`. This file tells them apart, and gives each client a free number. For example, if the
 * processes 0 and 1 exist, `alice` becomes process 2 with the session `alice`.
 */
import type { Form } from './edn.ts';
import { canonicalName, isFields } from './events.ts';
import { isClientAction } from './steps.ts';

/**
 * `forms`: the lines whose process is a name. The returned function numbers such a line, or gives null if it is no
 * client's.
 */
export function numberProcesses(
  forms: Iterable<Form>,
  usedNumbers: ReadonlySet<number>,
): (form: Form) => Form | null {
  const numbers = assignNumbers(findClients(forms), usedNumbers);
  return ({ value, line }) => {
    if (!isFields(value) || typeof value['process'] !== 'string') return null;
    const process = numbers.get(value['process']);
    if (process === undefined) return null;
    return { line, value: { ...value, process, session: value['session'] ?? value['process'] } };
  };
}

/** One line that looks like a client's makes its process a client. */
function findClients(forms: Iterable<Form>): ReadonlySet<string> {
  const clients = new Set<string>();
  for (const { value } of forms) {
    if (!isFields(value)) continue;
    const { process, type, f } = value;
    if (typeof process !== 'string' || clients.has(process)) continue;

    // Lines about faults usually have the type `info`, and an `f` that no client uses.
    const isInfo = typeof type === 'string' && type.toLowerCase() === 'info';
    const actsAsClient = typeof f === 'string' ? isClientAction(canonicalName(f)) : !isInfo;
    if (/nemesis/i.test(process)) {
      // This name needs both signs of a client. `add` is none, because a nemesis may add nodes.
      if (actsAsClient && !isInfo && f !== 'add') clients.add(process);
    } else if (actsAsClient || !isInfo) clients.add(process);
  }
  return clients;
}

/** A name such as "7" keeps its number. The others get the lowest numbers that are free. */
function assignNumbers(
  clients: ReadonlySet<string>,
  usedNumbers: ReadonlySet<number>,
): ReadonlyMap<string, number> {
  const numbers = new Map<string, number>();
  for (const name of clients) if (/^(0|[1-9]\d{0,14})$/.test(name)) numbers.set(name, Number(name));

  const taken = new Set([...usedNumbers, ...numbers.values()]);
  let next = 0;
  for (const name of clients) {
    if (numbers.has(name)) continue;
    while (taken.has(next)) next += 1;
    taken.add(next);
    numbers.set(name, next);
  }
  return numbers;
}

import { formatDuration } from '../../lib/duration.ts';
import { joinWithAnd, beginSentence } from '../../lib/text.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { isClientAction, onlyKey, stepsOf, type KeyStep } from '../../verify/history/steps.ts';
import { isList, isSiblings, printValue, type Value } from '../../verify/history/value.ts';
import { clipText } from './page/wording.ts';

const maxLetters = 40;
const maxElements = 4;

/** `Alice` for `--as alice`, and `u3` for a user of a load. Null: the client has no name. */
export function namePerson({ session, process, final }: Operation): string | null {
  if (final || session === String(process)) return null;
  return clipText(/^\p{Ll}+$/u.test(session) ? beginSentence(session) : session, maxLetters);
}

export function sayValue(value: Value): string {
  if (value === null) return 'nothing';
  if (value === 'nothing') return '"nothing"';
  // Commands store numbers as texts, and a reader does not care.
  if (typeof value === 'string')
    return /^\d{1,20}$/.test(value) ? value : printValue(clipText(value, maxLetters));
  const parts = isSiblings(value) ? value.siblings : isList(value) ? value : null;
  if (parts === null) return clipText(printValue(value), maxLetters);
  const last = [...(parts.length > maxElements ? ['…'] : []), ...parts.slice(-maxElements).map(sayValue)];
  return isList(value) ? `[${last.join(' ')}]` : last.join(' and ');
}

/** A request such as `echo` has no steps, because it touches no key. */
export function listSteps(operation: Operation): readonly KeyStep[] {
  return isClientAction(operation.f) ? stepsOf(operation) : [];
}

export function sayKey({ key }: { readonly key: string | null }): string {
  return key === onlyKey ? 'the value' : clipText(key ?? 'several keys', maxLetters);
}

/** `740 ms`, `1.5 s` or `45 min`. */
export function sayElapsed(ms: number): string {
  if (ms < 1) return 'less than 1 ms';
  return formatDuration(ms).replaceAll(/(?<=\d)[a-z]+/g, (unit) => (unit === 'm' ? ' min' : ` ${unit}`));
}

/** ` at n1`; empty if the node is not known. */
export function sayAtNode({ node }: Operation): string {
  return node === null ? '' : ` at ${node}`;
}

/** `Bob's write seat-12 = Bob`, or `the deletion of seat-12`. */
export function sayWrite(write: Operation): string {
  const person = namePerson(write);
  const steps = listSteps(write).filter(({ kind }) => kind !== 'read');
  const deleted = listDeletedKeys(write);
  const many = deleted.length > 0 ? `deletion of ${sayKey({ key: joinWithAnd(deleted) })}` : 'transaction';
  const what = steps.length === 1 ? nameChange(steps[0]!) : many;
  return `${person === null ? 'the' : `${person}'s`} ${what}`;
}

/** Empty unless the operation only deletes, as `del x y` does. */
export function listDeletedKeys(operation: Operation): readonly string[] {
  const steps = listSteps(operation);
  return steps.every(({ kind, value }) => kind === 'write' && value === null)
    ? steps.map(({ key }) => key)
    : [];
}

function nameChange(step: KeyStep): string {
  const [key, value] = [sayKey(step), sayValue(step.value)];
  if (step.kind === 'add' || step.kind === 'append') return `addition of ${value} to ${key}`;
  if (step.kind !== 'write' && step.kind !== 'cas') return `change of ${key}`;
  return step.value === null ? `deletion of ${key}` : `write ${key} = ${value}`;
}

/** `Bob's read at n1`, or `a read at n1`. */
export function sayRead(read: Operation, noun = 'read'): string {
  const person = namePerson(read);
  return `${person === null ? 'a' : `${person}'s`} ${read.final ? 'final ' : ''}${noun}${sayAtNode(read)}`;
}

/** `Bob read x = 1 and wrote y = 2 at n1`. */
export function sayDeed(operation: Operation): string {
  const who = namePerson(operation) ?? (operation.final ? 'the final check' : 'a client');
  const steps = isClientAction(operation.f)
    ? stepsOf(operation).map(sayStep).join(' and ') || 'tried to read'
    : `sent ${operation.f}`;
  const end = { ok: '', fail: ' (refused)', info: ' (outcome unknown)' }[operation.outcome];
  return `${who} ${steps}${sayAtNode(operation)}${end}`;
}

function sayStep(step: KeyStep): string {
  const [key, value] = [sayKey(step), sayValue(step.value)];
  switch (step.kind) {
    case 'read':
      return step.value === null ? `found no ${key}` : `read ${key} = ${value}`;
    case 'write':
      return step.value === null ? `deleted ${key}` : `wrote ${key} = ${value}`;
    case 'cas':
      return `changed ${key} from ${sayValue(step.from)} to ${value}`;
    case 'add':
    case 'append':
      return `added ${value} to ${key}`;
    default:
      return `${{ edit: 'edited', acquire: 'locked', release: 'unlocked' }[step.kind]} ${key}`;
  }
}

/** Records the form of the answers that a build gives on its tours. */
import { InterfaceRecord, kindOfText } from './record.ts';
import { takeTour, type Answer } from './take-tour.ts';
import { tours } from './tours.ts';

type AnswersByTour = Readonly<Record<string, readonly Answer[]>>;

export async function collectAnswers(checkout: string): Promise<AnswersByTour> {
  const answers: Record<string, readonly Answer[]> = {};
  for (const [name, tour] of Object.entries(tours)) answers[name] = await takeTour(checkout, tour);
  return answers;
}

/** Programs compare these fields with fixed words. */
const wordFields = /\.(schema|outcome|code|role|state|kind|verdict|mode|phase|store)$/;

/** The contents of these fields depend on timing, or on the other clusters of the user. `declared.txt` has their types. */
const varying = /\.(byClass|findings|notes|suspects|troubles|clusters|marks|visibleMs|upTo)$/;
const varyingEvents = /^((un)?suspected|send-dropped|repaired|hints-delivered|links-verified)$/;

export function recordAnswers(answers: AnswersByTour): InterfaceRecord {
  const record = new InterfaceRecord();
  for (const [tour, list] of Object.entries(answers)) {
    for (const answer of list) addAnswer(record, tour, answer);
  }
  return record;
}

function addAnswer(record: InterfaceRecord, tour: string, answer: Answer): void {
  const section = `${tour}: ${answer.line}`;
  if ('error' in answer) addValue(record, section, '.error', answer.error);
  else if ('refusal' in answer) record.add(section, '.refusal', kindOfText(answer.refusal.split(' ')[0]!));
  else if ('reply' in answer) addReply(record, section, answer.reply);
  else {
    const { exit, items, ...rest } = answer.document;
    record.add(section, '.exit', String(exit));
    if (items === undefined) addValue(record, section, '', rest);
    else if (answer.line !== 'events') addValue(record, section, '.items', items);
    else {
      for (const { name, fields } of items as { name: string; fields: object }[])
        if (!varyingEvents.test(name)) addValue(record, section, `.${name}`, fields);
    }
  }
}

function addReply(record: InterfaceRecord, section: string, reply: unknown): void {
  if (section.endsWith('COMMAND LIST')) {
    for (const name of reply as string[]) record.add(section, '.', kindOfText(name));
  } else if (section.endsWith('INFO')) {
    for (const [name] of String(reply).matchAll(/^\w+(?=:)/gm)) record.add(section, '.', kindOfText(name));
  } else {
    // In a reply that is no list of documents, the place of a value gives it its meaning.
    const isTuple = Array.isArray(reply) && reply.some((one) => typeof one !== 'object');
    addValue(record, section, '.reply', isTuple ? Object.fromEntries(reply.entries()) : reply);
  }
}

export function addValue(record: InterfaceRecord, section: string, path: string, value: unknown): void {
  if (value === undefined) return;
  if (path !== '') record.add(section, path, kindOfValue(path, value));
  if (typeof value !== 'object' || value === null || varying.test(path)) return;
  for (const [name, inner] of Object.entries(value)) {
    const step = Array.isArray(value) ? '[]' : `.${/^[\w-]+$/.test(name) ? name : '*'}`;
    addValue(record, section, path + step, inner);
  }
}

function kindOfValue(path: string, value: unknown): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  return typeof value === 'string' && wordFields.test(path) ? kindOfText(value) : typeof value;
}

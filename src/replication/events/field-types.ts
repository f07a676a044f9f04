/**
 * The table of events writes the type of each field as text, so that one definition serves the compiler and the check
 * of a stored event. `string|null` is a union, a final `?` makes the field optional, and any other word is that text.
 */
export type FieldTypes = Readonly<Record<string, string>>;

type FieldValue = string | number | boolean | null;

/** Fields by any name: those of an event that was not checked yet, or settings. */
export type AnyFields = Readonly<Record<string, FieldValue>>;

interface Scalars {
  string: string;
  number: number;
  boolean: boolean;
  null: null;
}

type ValueOf<Type> = Type extends `${infer Present}?`
  ? ValueOf<Present>
  : Type extends `${infer First}|${infer Rest}`
    ? ValueOf<First> | ValueOf<Rest>
    : Type extends keyof Scalars
      ? Scalars[Type]
      : Type;

export type FieldsOf<Types> = {
  readonly [Name in keyof Types as Types[Name] extends `${string}?` ? never : Name]: ValueOf<Types[Name]>;
} & {
  readonly [Name in keyof Types as Types[Name] extends `${string}?` ? Name : never]?: ValueOf<Types[Name]>;
};

function hasType(value: FieldValue | undefined, type: string): boolean {
  const words = type.replace('?', '').split('|');
  if (typeof value === 'string') return words.includes('string') || words.includes(value);
  return words.includes(value === null ? 'null' : typeof value);
}

/**
 * The fields without the optional ones that have a wrong type; null if a required one is wrong or missing. Further fields
 * stay, because a later release may add some.
 */
export function fitFields(fields: AnyFields, types: FieldTypes): AnyFields | null {
  const wrong = Object.keys(types).filter((name) => !hasType(fields[name], types[name]!));
  if (wrong.some((name) => !types[name]!.endsWith('?'))) return null;
  return Object.fromEntries(Object.entries(fields).filter(([name]) => !wrong.includes(name)));
}

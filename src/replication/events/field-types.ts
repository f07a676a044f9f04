/**
 * The table of events writes the type of each field as text, so that one definition serves the compiler and the check
 * of a stored event. `string|null` is a union, a final `?` makes the field optional, and any other word is that text.
 */
export type FieldTypes = Readonly<Record<string, string>>;

export type FieldValue = string | number | boolean | null;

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

/** Further fields are allowed, because a later release may add some. */
export function fitsTypes(fields: Readonly<Record<string, unknown>>, types: FieldTypes): boolean {
  return Object.entries(types).every(([name, type]) => {
    const value = fields[name];
    if (value === undefined) return type.endsWith('?');
    const words = type.replace('?', '').split('|');
    if (typeof value === 'string') return words.includes('string') || words.includes(value);
    return words.includes(value === null ? 'null' : typeof value);
  });
}

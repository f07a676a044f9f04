/**
 * The type of a value as data, to check paths into it before the value exists. An array has the shape of its elements,
 * because a path means the same for one element and for many.
 */
export type ValueShape =
  | {
      readonly kind: 'object';
      readonly isOptional?: true;
      readonly fields: Readonly<Record<string, ValueShape>>;
    }
  /** An object with any keys. All its values have the shape `of`. */
  | { readonly kind: 'record'; readonly isOptional?: true; readonly of: ValueShape }
  /** `values`: all possible values, if they are known. */
  | {
      readonly kind: 'scalar';
      /** The field is left out if it has nothing to say. */
      readonly isOptional?: true;
      readonly type: ScalarType;
      readonly values?: readonly string[];
    }
  /** The check cannot know the type, so no path may lead into this value. */
  | { readonly kind: 'unknown' };

export type ScalarType = 'string' | 'number' | 'boolean' | 'null' | 'any';

export const unknownShape: ValueShape = { kind: 'unknown' };

export function scalar(type: ScalarType, values?: readonly string[]): ValueShape {
  return values === undefined ? { kind: 'scalar', type } : { kind: 'scalar', type, values };
}

export function objectShape(fields: Readonly<Record<string, ValueShape>>): ValueShape {
  return { kind: 'object', fields };
}

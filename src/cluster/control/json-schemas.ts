/**
 * Parts for the valibot schemas of stored and received JSON. Callers use a schema only to check a value, and keep that
 * value: valibot's output would drop unknown fields, such as those that another release has written.
 */
import * as v from 'valibot';

/** A schema for each field of `T`, so that a new field without a check does not compile. */
export type FieldSchemas<T> = { readonly [K in keyof T]-?: v.GenericSchema };

export const jsonInteger = v.pipe(v.number(), v.safeInteger());
export const jsonCount = v.pipe(jsonInteger, v.minValue(0));

/** Any object. `v.object({})` would accept an array too. */
export const jsonObject = v.custom<Readonly<Record<string, unknown>>>(
  (value) => typeof value === 'object' && value !== null && !Array.isArray(value),
);

/** An object whose values all fit. `v.record` would skip keys such as `constructor`, which users may choose. */
export function jsonRecord(schema: v.GenericSchema): v.GenericSchema {
  return v.pipe(
    jsonObject,
    v.check((record) => Object.values(record).every((value) => v.is(schema, value))),
  );
}

/** The first field that is missing or does not fit; null if all fit. */
export function findWrongField(fields: v.ObjectEntries, value: object): string | null {
  const { issues } = v.safeParse(v.object(fields), value, { abortEarly: true });
  return issues === undefined ? null : String(issues[0].path![0].key);
}

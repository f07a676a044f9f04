import type { ValueShape } from '../../src/lib/shape.ts';

/** Where a value does not fit its shape, a line each: `it.nodes[0].pid is "x"`. Null, for what is not known, fits everywhere. */
export function misfitsOf(value: unknown, shape: ValueShape, at = 'it'): readonly string[] {
  if (value === null || shape.kind === 'unknown') return [];
  if (Array.isArray(value)) return value.flatMap((one, i) => misfitsOf(one, shape, `${at}[${i}]`));
  const wrong = [`${at} is ${JSON.stringify(value)}`];
  if (shape.kind === 'scalar') {
    const { type, values } = shape;
    const isOfType = type === 'any' || typeof value === type;
    return isOfType && (values === undefined || values.some((one) => one === value)) ? [] : wrong;
  }
  if (typeof value !== 'object') return wrong;
  const fields = shape.kind === 'object' ? shape.fields : {};
  const missing = Object.keys(fields).filter(
    (name) => !Object.hasOwn(value, name) && !('isOptional' in fields[name]!),
  );
  return [
    ...missing.map((name) => `${at}.${name} is missing`),
    ...Object.entries(value).flatMap(([name, one]) => {
      const own = shape.kind === 'record' ? shape.of : fields[name];
      return own === undefined ? [`${at}.${name} is unknown`] : misfitsOf(one, own, `${at}.${name}`);
    }),
  ];
}

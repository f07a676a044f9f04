import { compareText } from './text.ts';
import { tryOr } from './try-or.ts';

const { rawJSON, isRawJSON } = JSON as unknown as {
  rawJSON(this: void, digits: string): unknown;
  isRawJSON(this: void, value: unknown): boolean;
};

/** As `JSON.parse`, but integers that a number would round become values that `JSON.stringify` writes as they came. */
export function parseExactJson(text: string): unknown {
  return /(?:^|[\s:,[])-?\d{16}/.test(text) ? JSON.parse(text, keepDigits) : JSON.parse(text);
}

/** Undefined if the text is no JSON. */
export function tryExactJson(text: string): unknown {
  return tryOr(() => parseExactJson(text), undefined);
}

function keepDigits(
  _key: string,
  value: unknown,
  { source = '' }: { readonly source?: string } = {},
): unknown {
  return /^-?\d{16,}$/.test(source) && !Number.isSafeInteger(value) ? rawJSON(source) : value;
}

export function isJsonObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !isRawJSON(value);
}

/** JSON with sorted keys, so that equal values have equal texts. */
export function formatCanonicalJson(value: unknown): string {
  return JSON.stringify(value ?? null, (_key, inner: unknown) =>
    isJsonObject(inner)
      ? Object.fromEntries(Object.entries(inner).toSorted(([a], [b]) => compareText(a, b)))
      : inner,
  );
}

/** The words that choose among the installations of an engine: `postgres`, `postgres@18`, `valkey@9.1`. */
import type { Database, Installation, KeptData, Product } from './kind.ts';

export interface ServerChoice {
  /** The name of an engine, or of its variant. */
  readonly product: string;
  /** The first numbers of a version; null for any. */
  readonly version: string | null;
}

export function readChoice(word: string): ServerChoice {
  const at = word.indexOf('@');
  return at < 0
    ? { product: word, version: null }
    : { product: word.slice(0, at), version: word.slice(at + 1) };
}

export function formatChoice({ product, version }: ServerChoice): string {
  return version === null ? product : `${product}@${version}`;
}

export function listProducts(database: Omit<Database, 'find'>): readonly Product[] {
  return database.variant === undefined ? [database] : [database, database.variant];
}

export function findProduct(database: Database, name: string | undefined): Product {
  return listProducts(database).find((product) => product.name === name) ?? database;
}

/** The words for exactly this installation. */
export function nameInstallation(database: Database, { variant, version }: Installation): ServerChoice {
  return { product: variant ?? database.name, version };
}

/** The words for all installations of the same major version. */
export function nameMajorVersion(database: Database, installation: Installation): ServerChoice {
  const version = installation.version.split('.').slice(0, database.majorParts).join('.');
  return { ...nameInstallation(database, installation), version };
}

/** True if `wide` allows every server that `narrow` allows. The bare name of an engine also allows its variant. */
export function includesChoice({ name }: Product, wide: ServerChoice, narrow: ServerChoice): boolean {
  if (wide.version === null) return wide.product === name || wide.product === narrow.product;
  return wide.product === narrow.product && `${narrow.version}.`.startsWith(`${wide.version}.`);
}

export function isOlderVersion(version: string, other: string): boolean {
  return compareVersions({ version }, { version: other }) > 0;
}

/** The `opensKept` of a server that upgrades the files of earlier versions by itself. */
export function opensOlderData({ version }: Installation, { writer }: KeptData): boolean {
  return !isOlderVersion(version, writer?.version ?? version);
}

/** Sorts the newest first. */
export function compareVersions(a: { readonly version: string }, b: { readonly version: string }): number {
  return b.version.localeCompare(a.version, 'en', { numeric: true });
}

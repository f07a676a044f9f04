import { readdirSync } from 'node:fs';

/** Each release has a folder here, named after its commit. */
export function listReleases(): string[] {
  return readdirSync(import.meta.dirname).filter((name) => /^[\da-f]{7,}$/.test(name));
}

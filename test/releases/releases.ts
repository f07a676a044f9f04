import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Each release has a folder here, named after its commit. */
export function listReleases(): string[] {
  return readdirSync(import.meta.dirname).filter((name) => /^[\da-f]{7,}$/.test(name));
}

/** Only the newest release has this folder. */
export function findInterfaceFolder(release: string): string {
  return join(import.meta.dirname, release, 'interface');
}

/** Each different text of a file, with the releases that wrote it. One run of a test serves all of these. */
export function listVariants(name: string): [releases: string, text: string][] {
  const pathIn = (release: string): string => join(import.meta.dirname, release, name);
  const writers = listReleases().filter((release) => existsSync(pathIn(release)));
  const byText = Map.groupBy(writers, (release) => readFileSync(pathIn(release), 'utf8'));
  return [...byText].map(([text, releases]) => [releases.join(' and '), text]);
}

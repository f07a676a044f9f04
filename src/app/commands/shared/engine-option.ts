import { listDownloads } from '../../../cluster/installations/downloads.ts';
import type { EngineMode, Installation } from '../../../cluster/servers/kind.ts';
import { formatChoice, readChoice } from '../../../cluster/servers/server-choice.ts';
import { engineWords, findEngineByAlias, findEngineOf } from '../../../engines/engine-names.ts';
import { closestWord } from '../../../lib/closest-word.ts';
import { foreignServers } from './project/variable-names.ts';
import { notOneOf, UsageError } from '../../cli/params.ts';
import type { Candidate } from '../../cli/completes.ts';

/** Says why this version of a server cannot run the mode with its default options; null if it can. */
export function findModeMisfit(mode: EngineMode, installation: Installation): string | null {
  const defaults = Object.fromEntries(mode.descriptor.options.map(({ name, fallback }) => [name, fallback]));
  return mode.findMisfit?.(installation, defaults) ?? null;
}

/** `SQL Server` and `sql-server` become `sqlserver`. */
export function normalizeProduct(product: string): string {
  return product.toLowerCase().replaceAll(/[ _-]/g, '');
}

/** Accepts `NAME` and `NAME@VERSION`. */
export function parseEngineWord(given: string): string {
  const { product, version } = readChoice(given);
  if ([...foreignServers, 'postgis', 'pgvector', 'timescaledb'].includes(normalizeProduct(product)))
    throw new UsageError(
      `${notOneOf(engineWords).message}. replab does not run ${product}, but \`replab drill --upstream URL\` breaks the connections to a server that you run, and with \`--only lose-reply\` finds retries that write twice`,
    );
  if (!engineWords.includes(product)) {
    const meant = findEngineByAlias(product) ?? (version === null ? null : closestWord(product, engineWords));
    throw new UsageError(
      notOneOf(engineWords).message,
      engineWords,
      meant && formatChoice({ product: meant, version }),
    );
  }
  if (version === null) return given;
  if (findEngineOf(product).database === null)
    throw new UsageError(`${product} without a version, because the built-in engine has only one`);
  if (/^\d+(?:\.\d+)*$/.test(version)) return given;
  throw new UsageError(`${product} alone, or with a version of numbers and dots after the @`);
}

/** Only the versions in replab's cache, because completion runs no program. */
export function listDownloadWords(names: readonly string[]): readonly Candidate[] {
  return names
    .flatMap((name) => listDownloads(name, process.env))
    .map((download) => ({ word: formatChoice(download), means: "in replab's cache" }));
}

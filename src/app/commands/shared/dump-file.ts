import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { DumpError, type Dump, type DumpReader } from '../../../cluster/client/dumps/contract.ts';
import { KeyValueClient } from '../../../cluster/client/key-value.ts';
import { findClientEndpoint } from '../../../cluster/client/servers/drivers.ts';
import { describeInvisible } from '../../../cluster/client/sql-script.ts';
import { ReplabError, summarizeError } from '../../../cluster/control/errors/errors.ts';
import { endClientFact } from '../../../cluster/control/unseen-clients.ts';
import { decodeUserText, tooLarge } from '../../../cluster/control/user-files.ts';
import { findEngine } from '../../../engines/engines.ts';
import { lineAt } from '../../../lib/decode-file.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { describeBytes } from '../../../lib/size.ts';
import { messageOf } from '../../../lib/text.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Context } from '../command.ts';

export interface DumpText {
  /** The name for messages. */
  readonly source: string;
  /** One character for each byte. */
  readonly text: string;
}

export interface DumpFile extends DumpText {
  readonly dump: Dump;
}

export interface DumpRoute {
  readonly node: NodeId;
  readonly others: readonly NodeId[];
  readonly region: string | null;
  findAddress(node: NodeId): string | null | undefined;
}

export interface LoadedDump {
  readonly changed: number;
  readonly warnings: readonly string[];
}

const progressMs = 200;
const mostWarnings = 20;

/** Takes off gzip and the engine's own archive, and converts UTF-16. */
export async function unpackDump(
  { signal }: Pick<Context, 'signal'>,
  reader: DumpReader,
  source: string,
  given: Buffer,
): Promise<DumpText> {
  const refuse = (error: NodeJS.ErrnoException): never => {
    signal.throwIfAborted();
    if (error.code === 'ERR_BUFFER_TOO_LARGE') throw tooLarge(source, inputLimits.dump);
    throw new ReplabError('usage', { message: `${source} cannot be unpacked: ${error.message}.` });
  };
  const isGzip = given[0] === 0x1f && given[1] === 0x8b;
  const bytes = isGzip
    ? await promisify(gunzip)(given, { maxOutputLength: inputLimits.dump.bytes, chunkSize: 2 ** 20 }).catch(
        refuse,
      )
    : given;
  const script = await reader.unpack?.(bytes, signal).catch(refuse);
  if (script)
    return { source: `${source} (as ${script.program} prints it)`, text: script.bytes.toString('latin1') };
  const isBinary = reader.binaryStart?.test(bytes.toString('latin1', 0, 8192)) === true;
  const text = (
    isBinary ? bytes : Buffer.from(decodeUserText(bytes, source, { keepLineEnds: true }))
  ).toString('latin1');
  return { source, text: text.includes('\n') ? text : text.replaceAll('\r', '\n') };
}

/** Throws DumpError. */
export function checkDumpOfLab(
  { startsPrograms }: Pick<Context, 'startsPrograms'>,
  { startsProgram }: Dump,
): void {
  if (!startsPrograms && startsProgram !== undefined)
    throw new DumpError(startsProgram.at, 'a lab cannot use this statement, because it starts a program');
}

/** The facts for an error about a line. Any other error is thrown again. */
export function locateDumpError(
  { source, text }: DumpText,
  error: unknown,
): { source: string; line: number; detail: string } {
  if (!(error instanceof DumpError)) throw error;
  const words = error.message.replaceAll(/\s*\n\s*/g, ' ').slice(0, 1000);
  const invisible = /syntax/.test(words) ? describeInvisible(words) : null;
  return {
    source,
    line: lineAt(text, error.at) + error.linesLater,
    detail: invisible === null ? words : `${words}; ${invisible}`,
  };
}

/** Throws DumpError as soon as a part of the file may have been sent. */
export async function loadDumpFile(
  context: Context,
  cluster: ClusterConnection,
  { source, text, dump }: DumpFile,
  route: DumpRoute,
): Promise<LoadedDump> {
  const client = new KeyValueClient(cluster, route.region);
  const warnings = new Set<string>();
  let [reached, changed, shownMs] = [-1, 0, -Infinity];
  endClientFact(cluster.dir, 'writes-are-recorded');
  try {
    await dump.load({
      ...route,
      client,
      withinMs: context.timeoutMs,
      signal: context.signal,
      findEndpoint(node) {
        const address = route.findAddress(node);
        if (typeof address !== 'string') throw new ReplabError('node-down', { cluster: cluster.name, node });
        return findClientEndpoint(findEngine(cluster.kind.engine.name)!.database!, cluster, {
          node,
          address,
        });
      },
      advance(at) {
        reached = at;
        if (performance.now() - shownMs < progressMs) return;
        shownMs = performance.now();
        context.progress(
          `loading ${source}: ${5 * Math.floor((20 * at) / text.length)}% of ${describeBytes(text.length)}`,
        );
      },
      countRows: (rows) => void (changed += rows),
      warn: (sentence) => void warnings.add(sentence),
    });
  } catch (error) {
    context.signal.throwIfAborted();
    if (error instanceof DumpError || (error instanceof ReplabError && reached === -1)) throw error;
    const detail =
      error instanceof ReplabError ? summarizeError(error) : `the connection failed: ${messageOf(error)}`;
    throw new DumpError(Math.max(0, reached), detail);
  } finally {
    client.close();
  }
  const more =
    warnings.size > mostWarnings ? [`There are ${warnings.size - mostWarnings} more warnings.`] : [];
  return { changed, warnings: [...[...warnings].slice(0, mostWarnings), ...more] };
}

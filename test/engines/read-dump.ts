import { checkDump, checkDumpOfLab, locateDumpError } from '../../src/app/commands/shared/dump-file.ts';
import type { DumpStatement } from '../../src/cluster/client/dumps/contract.ts';
import { keepUpPart, type LineRules } from '../../src/cluster/client/dumps/migrations/up-part.ts';
import { Spool } from '../../src/cluster/client/dumps/spool.ts';
import { unpackDump } from '../../src/cluster/client/dumps/unpack.ts';
import { findEngine } from '../../src/engines/engines.ts';

export interface ReadDump {
  readonly statements: readonly DumpStatement[];
  readonly texts: readonly string[];
  readonly fitsRequest: boolean;
  readonly announced: readonly string[];
}

/** Reads a file as `--init` does in a lab. A text is the refusal of a line. */
export async function readDump(
  engine: string,
  bytes: string | Buffer,
  { config = {}, ...rules }: LineRules & { readonly config?: Record<string, string> } = {},
): Promise<ReadDump | string> {
  const reader = await findEngine(engine)!.dumps!.loadReader();
  const { signal } = new AbortController();
  const spool = new Spool();
  const announced: string[] = [];
  const text = await spool.store('f', (write) => Promise.resolve(write(Buffer.from(bytes))));
  let named = { source: 'f', text };
  try {
    named = await unpackDump(spool, reader, named, signal);
    named = { ...named, text: (await keepUpPart(spool, named, rules)).text };
    const announce = (sentence: string): void => void announced.push(sentence);
    const file = await checkDump({ signal, announce }, reader, named, { config, asTransaction: false });
    checkDumpOfLab({ startsPrograms: false }, file);
    const statements = [...file.dump.listStatements()];
    return { ...file.dump, statements, texts: statements.map((one) => one.text.trim()), announced };
  } catch (error) {
    const { line, detail } = locateDumpError(named, error);
    return `${line}: ${detail}`;
  } finally {
    spool.close();
  }
}

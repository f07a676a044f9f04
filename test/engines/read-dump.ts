import { readDump as readFile } from '../../src/cluster/init/dump-file.ts';
import type { DumpStatement } from '../../src/cluster/init/dumps/contract.ts';
import type { LineRules } from '../../src/cluster/init/migrations/up-part.ts';
import { Spool } from '../../src/cluster/init/dumps/spool.ts';
import { findEngine } from '../../src/engines/engines.ts';

export interface ReadDump {
  readonly statements: readonly DumpStatement[];
  readonly texts: readonly string[];
  readonly fitsRequest: boolean;
  readonly fileWarnings: readonly string[];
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
  const text = await spool.store('f', (write) => Promise.resolve(write(Buffer.from(bytes))));
  const context = { signal, startsPrograms: false };
  try {
    const read = await readFile(
      context,
      spool,
      reader,
      { source: 'f', text },
      { config, asTransaction: false, ...rules },
    );
    if ('refusal' in read) return `${read.refusal.line}: ${read.refusal.detail}`;
    const statements = [...read.file.dump.listStatements()];
    return {
      ...read.file.dump,
      statements,
      texts: statements.map((one) => one.text.trim()),
      fileWarnings: read.file.warnings,
    };
  } finally {
    spool.close();
  }
}

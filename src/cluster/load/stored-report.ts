import { readFileSync } from 'node:fs';
import { isNewerFormat } from '../../lib/format-version.ts';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { paths } from '../state/state-dir.ts';
import type { LoadDocument } from './announced.ts';
import { tryOr } from '../../lib/try-or.ts';

/** Earlier releases did not measure these. */
const unmeasured: Partial<LoadDocument> = {
  doubt: null,
  undecidedWrites: null,
  uncheckedWrites: null,
  lostInCluster: null,
  visibleAt: [],
  readsWithSiblings: null,
  siblingsMax: null,
  lostEdits: null,
  downtime: null,
  regionDowntime: null,
  failedOutsideGap: null,
  beforeFault: null,
  failovers: null,
  converged: null,
};

/** The report of a load that has ended; null if there is none. Throws `state-newer`. */
export function readLoadReport({ name, dir, spec }: ClusterConnection, id: string): LoadDocument | null {
  const path = paths.loadReport(dir, id);
  const stored = tryOr(() => JSON.parse(readFileSync(path, 'utf8')) as { schema?: unknown } | null, null);
  const schema = stored?.schema;
  if (isNewerFormat(schema, 'replab.load/1')) throw new ReplabError('state-newer', { cluster: name, schema });
  if (schema !== 'replab.load/1') return null;
  return { schema, engine: spec.engine, mode: spec.mode, ...unmeasured, ...stored } as LoadDocument;
}

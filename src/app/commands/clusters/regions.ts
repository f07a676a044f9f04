import { checkJsonDepth } from '../../../cluster/user-files/read.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import {
  defaultLatency,
  isLatency,
  latencyPresets,
  parseLatency,
  listUnusedRegions,
} from '../../../model/latency.ts';
import {
  parseRegions,
  regionNames,
  type Dealt,
  type LatencyMatrix,
  type Regions,
} from '../../../model/regions.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Context } from '../../cli/command.ts';
import { readTextFile } from '../../../cluster/user-files/input.ts';

export const presetNames = Object.keys(latencyPresets);

/** The list of presets, for help. */
export const presetsNote = `Presets for --latency, with round-trip times:\n${Object.entries(latencyPresets)
  .map(([name, { summary }]) => `  ${name}\n      ${summary}`)
  .join('\n')}`;

/** Reads `--regions`. If `nodes` is null, there are as many nodes as the regions need, and at least `fewest`. */
export function dealtBy(text: string, nodes: readonly NodeId[] | null, fewest: number): Dealt {
  const dealt = parseRegions(text, nodes, fewest);
  if (typeof dealt === 'string') throw misread('regions', text, dealt);
  return dealt;
}

/**
 * The regions for `up`. Settings that the user did not give stay as in `kept`. Undefined: the cluster has no regions.
 */
export async function regionsFor(
  context: Context,
  dealt: Dealt | null,
  latency: string | null,
  kept: Regions | undefined,
): Promise<Regions | undefined> {
  const of = dealt?.of ?? kept?.of;
  if (of === undefined) {
    if (latency === null) return undefined;
    const message = '--latency needs --regions, which names the regions.';
    throw usageError('up', message);
  }
  const names = dealt?.names ?? regionNames(kept);
  if (latency !== null) return { of, latencyMs: await readLatency(context, latency, names) };
  const before = kept !== undefined && String(regionNames(kept)) === String(names) ? kept.latencyMs : null;
  return { of, latencyMs: before ?? defaultLatency(names) };
}

/** Reads the latencies in `text`, or in the file with this name. */
async function readLatency(context: Context, text: string, names: readonly string[]): Promise<LatencyMatrix> {
  const said = isLatency(text)
    ? text
    : checkJsonDepth(await fileAt(context, text), text, inputLimits.latency).trim();
  const matrix = parseLatency(said, names);
  if (typeof matrix === 'string') throw misread('latency', text, matrix);
  const unused = listUnusedRegions(said, names);
  if (unused.length > 0)
    context.announce(
      `--latency: the cluster has no region ${unused.join(', ')}, so those round trips are left out.`,
    );
  return matrix;
}

async function fileAt(context: Context, path: string): Promise<string> {
  try {
    return await readTextFile(context, path, inputLimits.latency);
  } catch (error) {
    if (error instanceof ReplabError) throw error;
    const code = (error as NodeJS.ErrnoException).code ?? 'unknown error';
    throw misread(
      'latency',
      path,
      `it is not a preset (${presetNames.join(', ')}), not a round trip such as 80ms or eu:us=80ms, and not a file that replab can read (${code})`,
    );
  }
}

function misread(option: 'regions' | 'latency', text: string, detail: string): ReplabError {
  return new ReplabError('bad-regions', { option, text, detail });
}

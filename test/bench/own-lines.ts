import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { programLimits } from '../../src/engines/program/protocol.ts';
import { readRecord } from '../../src/cluster/state/cluster-record.ts';
import { quoteLiterally } from '../../src/lib/shell-words.ts';
import type { Bench } from './cluster.ts';
import type { Figure } from './measure.ts';

/** The message around a value takes some bytes and two levels. */
const [maxBytes, maxDepth] = [programLimits.lineBytes - 200, programLimits.depth - 2];

/** The integer of 64 bits makes replab parse the line twice. */
const fill = (item: string, bytes: number): string =>
  `[${`${item},`.repeat(bytes / (item.length + 1))}12345678901234567890]`;
const nest = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

const shapes = {
  '10 kB, ten times the usual': () => fill('{"key":1,"value":2}', 10_000),
  '4 MiB of empty objects': () => fill('{}', maxBytes),
  '4 MiB, 5,000 levels': () => fill(nest(maxDepth - 1), maxBytes),
};

/** The key that makes the node print each kind of line. */
const kinds = {
  'message to a node': 'n1',
  'reply to a client': 'client',
  'request to a service': 'lin-kv',
  'state line': 'state',
  'request of a client': 'port',
};

/** The supervisor's cost for one line of an own node. Each line gets a new cluster, so that the peak is its own. */
export async function ownLineCost(bench: Bench): Promise<readonly Figure[]> {
  const file = join(bench.env['XDG_STATE_HOME']!, 'value.json');
  const words = [process.execPath, join(import.meta.dirname, 'fixtures/printing-node.ts'), file];
  const figures: Figure[] = [];
  for (const [kind, key] of Object.entries(kinds)) {
    const deepest = key === 'n1' ? { '4 MiB, 2 million levels': () => nest(maxBytes / 2) } : {};
    for (const [shape, create] of Object.entries({ ...shapes, ...deepest })) {
      const value = create();
      writeFileSync(file, value);
      const { ms, mb } = await bench.withCluster(
        key === 'n1' ? 2 : 1,
        (name) => measureLine(bench, name, key, value),
        '--program',
        words.map(quoteLiterally).join(' '),
      );
      figures.push(
        { name: `${kind}, ${shape}: processor time`, values: [ms], unit: 'ms' },
        { name: `${kind}, ${shape}: peak memory`, values: [mb], unit: 'MB' },
      );
    }
  }
  return figures;
}

async function measureLine(
  bench: Bench,
  name: string,
  key: string,
  value: string,
): Promise<{ ms: number; mb: number }> {
  const read = readRecord(join(bench.env['XDG_STATE_HOME']!, 'replab', name));
  const address = (await bench.snapshot(name)).nodes[0]!.address.direct;
  if (read.type !== 'record' || !address) throw new Error(`${name} does not run`);
  const { pid } = read.record.supervisor;
  const beforeMs = readProcessorMs(pid);
  const reply = await ask(
    address,
    `${bench.password(name)}\n{"id":1,"body":{"type":"write","key":"${key}","value":${key === 'port' ? value : 1}}}`,
  );
  const [node] = (await bench.snapshot(name)).nodes;
  if (!reply.startsWith('{"id":1,"body":{"type":"write_ok"') || (key === 'state' && node!.keys !== 1))
    throw new Error(`replab has not taken the line for ${key}: ${reply.slice(0, 200)}`);
  const [, kib] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))!;
  return { ms: readProcessorMs(pid) - beforeMs, mb: (Number(kib) * 1024) / 1e6 };
}

async function ask(address: string, request: string): Promise<string> {
  const [host, port] = address.split(':');
  const socket = connect({ host, port: Number(port), signal: AbortSignal.timeout(60_000) });
  socket.write(`${request}\n`);
  const first = await createInterface({ input: socket })[Symbol.asyncIterator]().next();
  socket.destroy();
  return String(first.value);
}

function readProcessorMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10;
}

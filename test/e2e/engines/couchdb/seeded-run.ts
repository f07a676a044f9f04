/** Clients write under random kills and cuts. Their own record, and their own reads of the files, then judge replab. */
import { expect } from 'vitest';
import { createRng } from '../../../../src/lib/rng.ts';
import { longLimit } from '../../../support/limits.ts';
import { until } from '../../../support/until.ts';
import type { Shell } from '../../replab.ts';
import { listDifferences, settle } from '../replicas.ts';
import { listShardPaths, openHttp } from './http.ts';

const nodes = ['n1', 'n2', 'n3'];
const faultsPerRun = 4;
const writesPerFault = 12;
/** A write under a cut may never get an answer. The run accepts that outcome, so this limit may expire. */
const writeLimitMs = 30_000;

/** For each node, its sorted leaves as `ID REVISION`. */
type Copies = readonly (readonly string[])[];

interface Write {
  readonly id: string;
  /** 0 if no answer came. */
  readonly status: number;
  readonly rev: string | undefined;
}

interface Listing {
  readonly rows: readonly { readonly doc: { _id: string; _rev: string; _conflicts?: readonly string[] } }[];
}

async function readOwnCopy(own: Shell, node: string, database: string): Promise<readonly string[]> {
  const http = await openHttp(own, node, '--direct');
  const [shard] = await listShardPaths(http, database);
  const { body } = await http<Listing>('GET', `${shard}/_all_docs?include_docs=true&conflicts=true`);
  return body.rows
    .flatMap(({ doc }) => [doc._rev, ...(doc._conflicts ?? [])].map((rev) => `${doc._id} ${rev}`))
    .toSorted();
}

/** No write replaces another one here, so a node is behind in each key of which another node has a further leaf. */
function listLacking(copies: Copies): readonly (readonly string[])[] {
  return copies.map((copy) => {
    const lacked = copies.flat().filter((leaf) => !copy.includes(leaf));
    return [...new Set(lacked.map((leaf) => leaf.split(' ')[0]!))].toSorted();
  });
}

/** Copies only grow. So if they are the same before and after `diff`, it has seen just these. */
async function expectDiffToAgree(own: Shell, database: string): Promise<Copies> {
  const readAll = async (): Promise<Copies> => {
    const copies = [];
    for (const node of nodes) copies.push(await readOwnCopy(own, node, database));
    return copies;
  };
  const look = async () => {
    const [copies, said] = [await readAll(), await listDifferences(own)];
    return JSON.stringify(copies) === JSON.stringify(await readAll()) && { copies, said };
  };
  const { copies, said } = await until('copies that rest', look);
  const [n1, n2, n3] = listLacking(copies);
  expect(said).toEqual({ exit: listLacking(copies).flat().length === 0 ? 0 : 2, n1, n2, n3 });
  return copies;
}

/** Each node has a client, which writes while a fault begins. One write in eight goes to a key that the clients of the other nodes write too. */
async function writeUnderFaults(own: Shell, database: string, seed: number): Promise<readonly Write[]> {
  const random = createRng(seed);
  const clients = [];
  for (const node of nodes) clients.push({ node, http: await openHttp(own, node), next: 0 });
  const writes: Write[] = [];
  const down = new Set<string>();
  for (let step = 0; step < faultsPerRun; step += 1) {
    const running = nodes.filter((node) => !down.has(node));
    const a = random.pick(nodes);
    const b = random.pick(nodes.filter((node) => node !== a));
    const reset = random.pick([[], ['--reset']]);
    const kills = running.length > 1 ? [['kill', random.pick(running)]] : [['start', ...down]];
    const cuts = [
      ['cut', `${a}:${b}`, ...reset],
      ['isolate', a, ...reset],
    ];
    // Each run has at least one kill and one cut.
    const fault = random.pick([cuts, kills][step] ?? [...cuts, ...kills, ['heal']]);
    const batches = clients.map(async (client) => {
      for (let i = 0; i < writesPerFault; i += 1) {
        const n = client.next++;
        const id = n % 8 === 7 ? `shared-${n}` : `${client.node}-${n}`;
        const answer = await client
          .http<{ rev?: string }>(
            'PUT',
            `/${database}/${id}?w=${1 + ((n + seed) % 3)}`,
            { value: client.node },
            writeLimitMs,
          )
          .catch(() => null);
        writes.push({ id, status: answer?.status ?? 0, rev: answer?.body.rev });
      }
    });
    await Promise.all([own.ok(...fault), ...batches]);
    if (fault[0] === 'kill') down.add(fault[1]!);
    if (fault[0] === 'start') down.clear();
  }
  if (down.size > 0) await own.ok('start', ...down);
  return writes;
}

/** Returns the counts of the run. Anti-entropy is off for an odd seed. */
export async function expectSeededRunToHold(own: Shell, database: string, seed: number) {
  await own.ok('set', `anti-entropy=${seed % 2 === 1 ? 'off' : 'on'}`);
  const writes = await writeUnderFaults(own, database, seed);
  const underCuts = await expectDiffToAgree(own, database);
  await own.ok('heal');
  await settle(own, 'suspects');
  const healed = await expectDiffToAgree(own, database);
  await own.ok('repair', '--timeout', longLimit);
  const repaired = await expectDiffToAgree(own, database);

  const created = writes.filter(({ status }) => status === 201).map(({ id, rev }) => `${id} ${rev}`);
  expect(created.length).toBeGreaterThan(0);
  for (const copy of repaired) expect(created.filter((leaf) => !copy.includes(leaf))).toEqual([]);
  expect(listLacking(repaired).flat()).toEqual([]);
  const count = (wanted: number): number => writes.filter(({ status }) => status === wanted).length;
  return {
    seed,
    writes: writes.length,
    created: created.length,
    accepted: count(202),
    unanswered: count(0),
    lackingUnderCuts: listLacking(underCuts).flat().length,
    lackingAfterHeal: listLacking(healed).flat().length,
  };
}

import { expect, test } from 'vitest';
import { searchHelp } from '../../../src/app/cli/help-search.ts';
import { plain } from '../../../src/lib/style.ts';
import { replab } from '../../../src/app/main/replab.ts';

const search = (query: string) => searchHelp(replab, query, { style: plain, width: 80, called: 'replab' });

test.for([
  ['idempotency', 'help sweeps', /idempoten/],
  ['Connection Pools', 'help drills', /connection pool/],
  ['fault injection', 'help fault-kinds', /inject/],
  ['siblings', 'help leaderless', /sibling/],
  ['DATABASE_URL', 'help troubleshooting', /DATABASE_URL/],
  ['lab run', 'help lab', /lab/],
  ['split-brain', 'lab run split-brain', /split brain/i],
  ['other data', 'help sweeps-reference', /other data/],
  ['port in use', 'help troubleshooting', /port is in use/],
  ['redis cluster', 'help redis', /does not run Redis Cluster/],
  ['turn-failed', 'help changelog', /node-stopping/],
  ['flaky', 'help failovers', /flaky tests/],
  ['jest', 'help testing', /Jest/],
  ['RDS', 'help drill-recipes', /imitates a failover of RDS/],
  ['aurora', 'help drill-recipes', /Aurora/],
  ['patroni', 'help drill-recipes', /Patroni/],
  ['testcontainers', 'help readme', /Testcontainers/],
  ['mongodb', 'help drill-upstream', /does not run .*MongoDB/],
  ['hikari', 'help drill-recipes', /HikariCP/],
  ['kubernet', 'help drills', /does not use Kubernetes/],
  ['spring boot', 'help drill-recipes', /Spring Boot/],
  ['pgx', 'help drill-recipes', /pgx/],
  ['windows', 'help install', /does not run on Windows/],
  ['docker compose', 'help projects', /Docker Compose/],
  ['gitlab ci', 'help testing', /GitLab CI/],
] as const)('%s finds %s first, on one screen', async ([query, line, context]) => {
  const lines = (await search(query)).split('\n');
  expect(lines[0]).toBe(`replab ${line}`);
  expect(lines[2]).toMatch(context);
  expect(lines.length).toBeLessThan(24);
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
});

/** The first three results, without `replab`. */
async function listBest(query: string): Promise<string[]> {
  const lines = (await search(query)).match(/(?<=^replab ).+/gm) ?? [];
  return lines.slice(0, 3);
}

test.for([
  ['network partition', 'help partition', 'help fault-kinds'],
  ['replica lag', 'help lag', 'help stale-reads'],
  ['aurora failover', 'help failover', 'help drill-recipes'],
  ['log shipping', 'help log', 'help log-kinds'],
] as const)('%s finds the command that it names first, and also the page', async ([query, command, page]) => {
  const [first, ...others] = await listBest(query);
  expect(first).toBe(command);
  expect(others).toContain(page);
});

test.for([
  ['network split', 'help partition'],
  ['choose replication mode', 'help modes'],
  ['data differs between nodes', 'help diff'],
  ['connect with psql', 'help postgres'],
  ['replica is behind', 'help lag'],
  ['junit report', 'help ci'],
  ['tui', 'help watch'],
  ['continuous integration', 'help ci'],
  ['where are the log files', 'help troubleshooting'],
] as const)('%s finds %s among the first three', async ([query, line]) => {
  expect(await listBest(query)).toContain(line);
});

test('a rare word does not hide the words that begin with it', async () => {
  expect(await search('conn')).toMatch(/CONN_MAX_AGE[^]*connect/);
});

test('a part of a name finds it', async () => {
  expect(await search('hba')).toContain('pg_hba');
});

test.for([
  ['regoins', 'regions'],
  ['dow', 'down'],
  ['swep', 'sweep'],
])('the typo %s is a usage error with a guess, even if words begin with it', async ([typed, meant]) => {
  await expect(search(typed)).rejects.toThrow(`matches "${typed}". Did you mean ${meant}?`);
});

test('an excerpt of a lab has no template', async () => {
  expect(await search('predicted percent')).not.toContain('{{');
});

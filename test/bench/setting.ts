import { createHash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { databases } from '../../src/engines/engines.ts';
import { root } from '../support/root.ts';
import { gnuTime } from './measure.ts';
import { hasStreamModule } from './peers.ts';

/** The conditions of a run. Figures belong on one page only if all of these are equal. */
export interface Setting {
  readonly date: string;
  readonly processor: string;
  readonly cores: number;
  readonly node: string;
  /** Each peer with its version, such as `Redis 7.0.15`. */
  readonly peers: readonly string[];
  /** A hash of the built package. */
  readonly build: string;
}

/** Tries every program that the page needs. Rejects with a list of all that do not work. */
export async function readSetting(): Promise<Setting> {
  const missing: string[] = [];
  const ask = async (program: string, flag = '--version'): Promise<string> => {
    const { failed, all } = await execa(program, [flag], { reject: false, all: true, stdin: 'ignore' });
    if (failed) missing.push(program);
    return /\d+(?:\.\d+)+/.exec(all)?.[0] ?? '';
  };
  const peers: string[] = [];
  for (const engine of databases) {
    const found = await engine.find(process.env);
    if (found === null) missing.push(engine.title);
    else peers.push(`${engine.title} ${found.version}`);
    if (found !== null && engine.name === 'postgres')
      for (const tool of ['psql', 'pgbench', 'pg_ctl', 'pg_basebackup', 'pg_dump'])
        await ask(join(dirname(found.server), tool));
  }
  peers.push(`nginx ${await ask('nginx', '-v')}`, `HAProxy ${await ask('haproxy', '-v')}`);
  for (const tool of ['redis-server', 'redis-cli', 'redis-benchmark', 'mariadb', 'sqlite3', 'curl', gnuTime])
    await ask(tool);
  if (!missing.includes('nginx') && !hasStreamModule()) missing.push('the stream module of nginx');
  if (missing.length > 0)
    throw new Error(`These are missing: ${missing.join(', ')}. test/bench/README.md names their packages.`);
  return {
    date: new Date().toISOString().slice(0, 10),
    processor: cpus()[0]?.model.replaceAll(/\((?:R|TM)\)/g, '') ?? 'an unknown processor',
    cores: availableParallelism(),
    node: process.versions.node,
    peers,
    build: hashBuild(),
  };
}

function hashBuild(): string {
  const hash = createHash('sha256');
  for (const path of globSync(join(root, 'dist/*.{js,cjs}')).toSorted()) hash.update(readFileSync(path));
  return hash.digest('hex');
}

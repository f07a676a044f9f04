import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readChoice } from '../../src/cluster/servers/server-choice.ts';
import { findEngine } from '../../src/engines/engines.ts';
import { tempDir } from '../support/until.ts';

test.each([
  ['redis@7', 'REDIS0010', 'valkey@9.1.0', true],
  ['redis@7', 'REDIS0012', 'valkey@9.1.0', false],
  ['redis@7', 'REDIS0012', 'redis@7.2.4', false],
  ['redis@8', 'REDIS0010', 'redis@7.0.15', false],
  ['redis@8', 'REDIS0015', 'redis@8.10.0', true],
  ['valkey@8', 'REDIS0011', 'valkey@9.1.0', true],
  ['valkey@8', 'REDIS0011', 'redis@8.8.0', true],
  ['valkey@9', 'VALKEY080', 'redis@8.8.0', false],
  ['mariadb@10.11', '', 'mariadb@11.4.2', true],
  ['mariadb@10.11', '', 'mariadb@10.6.1', false],
  ['etcd@3.4', '', 'etcd@3.5.16', true],
])('data of %s (%s) open under %s: %s', async (writer, header, reader, opens) => {
  const dir = tempDir();
  mkdirSync(join(dir, 'disk'));
  writeFileSync(join(dir, 'disk/appendonly.aof.1.base.rdb'), header);
  const { product, version } = readChoice(reader);
  const isVariant = product === 'valkey';
  const server = { version: version!, server: '', programs: {}, ...(isVariant && { variant: product }) };
  const { database } = findEngine(isVariant ? 'redis' : product)!;
  expect(await database!.opensKept!(server, { dir, options: {}, writer: readChoice(writer) })).toBe(opens);
});

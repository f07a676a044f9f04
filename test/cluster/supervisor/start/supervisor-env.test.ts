import { writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { expect, test, vi } from 'vitest';
import { databases } from '../../../../src/engines/engines.ts';
import { findProgram } from '../../../../src/cluster/servers/process/find-program.ts';
import { buildSupervisorEnv } from '../../../../src/cluster/supervisor/start/supervisor-env.ts';
import { has } from '../../../support/missing.ts';
import { atEnd, tempDir } from '../../../support/until.ts';

test('the supervisor gets no variable of a database client, and no relative path', () => {
  const env = {
    PGPASSWORD: 'p',
    REPLAB_ATTACH: 'redis://p@h',
    TZ: 'UTC',
    NODE_EXTRA_CA_CERTS: 'ca.crt',
    LD_LIBRARY_PATH: 'lib:/opt/lib',
    NODE_OPTIONS: '--require /a.js --import tsx -r "./b c.js" --no-warnings',
  };
  expect(buildSupervisorEnv(env)).toEqual({
    TZ: 'UTC',
    NODE_EXTRA_CA_CERTS: resolve('ca.crt'),
    LD_LIBRARY_PATH: `${resolve('lib')}:/opt/lib`,
    NODE_OPTIONS: '--require /a.js --no-warnings',
  });
});

test('REPLAB_ENGINE_PATH may be relative', () => {
  const REPLAB_ENGINE_PATH = relative('.', dirname(process.execPath));
  expect(findProgram(['node'], { REPLAB_ENGINE_PATH })).toBe(process.execPath);
});

test.for(databases)("the user's settings do not hide $title", async (engine, { skip }) => {
  const found = await engine.find(process.env);
  skip(!has(engine.name, found !== null, `see replab engines ${engine.name}`));
  const home = tempDir();
  writeFileSync(join(home, '.my.cnf'), 'an option without a group\n');
  atEnd(() => void vi.unstubAllEnvs());
  vi.stubEnv('HOME', home).stubEnv('ETCD_VERSION', 'v3');
  expect(await engine.find(process.env)).toEqual(found);
});

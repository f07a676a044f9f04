// @module-tag full
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, sendRequest, serveLine } from './served.ts';

const own = shell();
const env = { NODE_OPTIONS: `--require "${join(import.meta.dirname, 'fixtures/failing-reader.cjs')}"` };
const meetBug = `${redisCli} planted`;

async function run(words: string, script: string, ...more: string[]) {
  const ran = await own.run([...words.split(' '), ...more, '--', 'sh', '-c', script], { env });
  return { exit: ran.exit, said: ran.stdout + ran.stderr };
}

describe.skipIf(!hasClients())('after a failure of a reader', () => {
  test('the proxy goes on and logs the stack, and neither `wait trapped` nor `run` is decided', async () => {
    const steps = [
      'replab trap lose-reply',
      meetBug,
      `${redisCli} incr n`,
      `echo "n=$(${redisCli} get n)"`,
      'replab wait trapped; echo "wait=$?"',
      'cat "$XDG_STATE_HOME"/replab/*/logs/supervisor.log',
      'true',
    ];
    const { exit, said } = await run('run --nodes 1', steps.join('; '));
    expect(said).toMatch(/n=1\n[^]*wait=2\n[^]*Error: a planted bug\n +at /);
    expect(said).toContain('The run is not decided');
    expect(exit).toBe(2);
  });

  test('a sweep is not decided, although it has a finding', async () => {
    const { exit, said } = await run(
      'sweep --nodes 1 --only lose-reply',
      `${meetBug}; ${redisCli} incr n || ${redisCli} incr n`,
    );
    expect(said).toMatch(/twice[^]*not decided[^]*bug\s+in\s+replab/);
    expect(exit).toBe(2);
  });

  test('a drill is not decided, although the server recovers', async () => {
    const serve = serveLine(`${meetBug}; ${redisCli} incr n`);
    const { exit, said } = await run('drill --nodes 2 --only switchover', sendRequest, '--serve', serve);
    expect(said).toMatch(/recovered[^]*bug\s+in\s+replab/);
    expect(exit).toBe(2);
  });
});

test.skipIf(!(await isEngineInstalled('postgres')))(
  'the check for stale reads on PostgreSQL is not decided, and the program that the broken connection fails keeps its exit code',
  async () => {
    const client = `new (require('pg').Client)(process.env.DATABASE_URL || process.exit(9))`;
    const script = `node -e "const c = ${client}; c.connect().then(() => c.query('select planted'))"`;
    const { exit, said } = await run('run --engine postgres --nodes 2 --check stale-reads', script);
    expect(said).toMatch(/ended with exit 1[^]*stale reads not decided: the reader/);
    expect(exit).toBe(1);
  },
);

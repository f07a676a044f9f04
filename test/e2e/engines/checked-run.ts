import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ReviewedReads } from '../../../src/app/testing/run/accept-reads.ts';
import { tempDir, until } from '../../support/until.ts';
import { shell } from '../replab.ts';

/** Starts a run with a follower that lags by an hour, so it checks reads. The command only waits, and the test takes the part of the program. */
export async function startCheckedRun(engine: string, schema: string, accepted = '', flags: string[] = []) {
  const [own, dir] = [shell(), tempDir()];
  const [file, page] = [join(dir, 'replab.yaml'), join(dir, 'run.html')];
  writeFileSync(join(dir, 'schema.sql'), schema);
  writeFileSync(file, `engine: ${engine}\nnodes: 2\ninit: schema.sql\nlag: 1h\nallow: [FROM feed, typo]`);
  const acceptedFile = join(dir, 'replab.accepted.yaml');
  writeFileSync(acceptedFile, accepted);
  const script =
    'trap "exit 0" USR1; trap "exit 255" USR2; sleep 900 & echo $DATABASE_URL $REPLICA_URL; wait';
  const run = own.start([
    'run',
    '--json',
    '--file',
    file,
    '--report',
    page,
    ...flags,
    '--',
    'sh',
    '-c',
    script,
  ]);
  await until('the URLs', () => run.seen.stdout.includes('\n'), { show: () => run.seen });
  return {
    own,
    urls: run.seen.stdout.trim().split(' '),
    async end(exitCode: 0 | 255 = 0) {
      run.child.kill(exitCode === 0 ? 'SIGUSR1' : 'SIGUSR2');
      const { exit, stdout } = await run.ended;
      const json = JSON.parse(stdout.trim().split('\n').at(-1)!) as { staleReads: ReviewedReads };
      return { exit, json, page: readFileSync(page, 'utf8'), accepted: readFileSync(acceptedFile, 'utf8') };
    },
  };
}

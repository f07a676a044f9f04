import { readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { killIdentity, processStateOf, waitGone } from '../../../src/cluster/os/process-identity.ts';
import { clusterDir } from '../../../src/cluster/state/state-dir.ts';
import { takeDownCluster } from '../../../src/cluster/state/take-down.ts';
import { launchCluster } from '../../../src/cluster/supervisor/start/launch.ts';
import { longLimitMs } from '../../support/limits.ts';
import { tempDir, until } from '../../support/until.ts';
import { ask, identitiesIn, launch, recordIn } from './live.ts';
import { specOf } from './specs.ts';

const remove = (path: string): void => rmSync(path, { recursive: true, maxRetries: 10 });

test.for([
  ['emptied', (dir) => readdirSync(dir).forEach((name) => remove(join(dir, name)))],
  ['renamed', (dir) => renameSync(dir, `${dir}-moved`)],
] as const satisfies readonly (readonly [string, (dir: string) => void])[])(
  'the directory %s while the cluster is up: it ends, and leaves the next one of its name alone',

  async ([how, lose]) => {
    const root = tempDir();
    const dir = clusterDir(root, 'c1');
    const first = await launch(root, specOf('c1', 2));
    expect(await ask(first, 'n1', 'SET x 1')).toBe('+OK');
    const old = identitiesIn(recordIn(root, 'c1'));
    // A running supervisor could notice the loss and end before the request is sent.
    const { supervisor } = recordIn(root, 'c1');
    onTestFinished(() => void killIdentity(supervisor, 'SIGKILL'));
    killIdentity(supervisor, 'SIGSTOP');
    await until('the supervisor to stop', () => processStateOf(supervisor) === 'paused');
    lose(dir);
    const late = first.client.request('fault', { fault: { kind: 'isolate', node: 'n2' } });
    killIdentity(supervisor, 'SIGCONT');
    await expect(late).rejects.toMatchObject({ code: 'state-lost', facts: { cluster: 'c1', path: dir } });
    const second = await launch(root, specOf('c1', 1));
    expect(await waitGone(old, longLimitMs)).toEqual([]);
    expect(await ask(second, 'n1', 'GET x')).toBe('$-1');
    // By its record, its socket and its lock it is reached, and taken down in good order.
    expect(await takeDownCluster(root, 'c1', { keep: false })).toMatchObject({ was: 'up', ended: 2 });

    expect(readdirSync(root)).toEqual(how === 'renamed' ? ['c1-moved'] : []);
    if (how !== 'renamed') return;
    renameSync(`${dir}-moved`, dir);
    const back = await launchCluster({ root, name: 'c1', spec: null });
    expect(await ask(back, 'n1', 'GET x')).toBe('$1');
    await takeDownCluster(root, 'c1', { keep: false });
  },
);

import { readFileSync } from 'node:fs';
import { until } from '../support/until.ts';
import type { Shell } from './replab.ts';

/** Starts a load of registers in the background, and follows its writes in the history file. */
export async function startLoad({ ok, json }: Shell) {
  const { history } = await json<{ history: string }>('load', 'register', '--background');
  const written = () =>
    readFileSync(history, 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as { type: string; f: string; at: string })
      .filter(({ f }) => f === 'write');
  /** The log positions of the acknowledged writes. */
  const acknowledged = () => written().flatMap(({ type, at }) => (type === 'ok' ? at : []));
  /**
   * Waits for acknowledged writes that the leader makes after this call. The load writes its file late, so a new
   * line can belong to a write from before a fault. The leader's log tells the two apart.
   */
  const awaitWrites = async (leader: string, count: number): Promise<void> => {
    const log = await ok('log', leader, '--after', '0', '--json');
    const known = acknowledged().length;
    const listNew = () =>
      acknowledged()
        .slice(known)
        .filter((at) => !log.includes(`"${at}"`));
    await until(`${count} new writes`, () => listNew().length >= count);
  };
  return { written, acknowledged, awaitWrites };
}

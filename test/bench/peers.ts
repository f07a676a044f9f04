import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reservePorts } from '../../src/cluster/servers/process/reserve-ports.ts';
import { until } from '../support/until.ts';
import { load } from './load.ts';

/** A program beside ours, that listens on a port of 127.0.0.1. */
export interface Peer {
  readonly port: number;
  /** Processor seconds it has used so far; NaN where there is no /proc. */
  cpuSeconds(): number;
  stop(): Promise<void>;
}

/** Says which of the programs are there, and in a word which are not and what is therefore not measured. */
export function present<T extends string>(programs: readonly T[]): ReadonlySet<T> {
  const there = programs.filter(
    (program) => spawnSync('sh', ['-c', `command -v ${program}`], { stdio: 'ignore' }).status === 0,
  );
  for (const program of programs) {
    if (!there.includes(program))
      console.error(`  no ${program} here: what it would be measured beside is skipped`);
  }
  return new Set(there);
}

/** For each durability of replab, the nearest setting of Redis. */
export const redisSettings = {
  normal: { title: 'Redis, no append-only file', args: ['--appendonly', 'no'] },
  full: { title: 'Redis, `appendfsync always`', args: ['--appendonly', 'yes', '--appendfsync', 'always'] },
} as const;

export type Durability = keyof typeof redisSettings;

/** `args`: as on the command line of redis-server. Data and log of its own, nothing kept. */
export async function startRedis(...args: readonly string[]): Promise<Peer> {
  return await start((port, dir) => [
    'redis-server',
    ...['--port', String(port), '--bind', '127.0.0.1', '--dir', dir, '--save', '', '--daemonize', 'no'],
    ...['--repl-diskless-sync-delay', '0', ...args],
  ]);
}

/** A leader with two replicas, which have copied it. */
export async function startReplicatedRedis(durability: Durability): Promise<Pick<Peer, 'port' | 'stop'>> {
  const peers: Peer[] = [];
  const stop = async (): Promise<void> => void (await Promise.all(peers.map((peer) => peer.stop())));
  try {
    const { args } = redisSettings[durability];
    peers.push(await startRedis(...args));
    const { port } = peers[0]!;
    for (let i = 0; i < 2; i += 1) peers.push(await startRedis(...args, '--replicaof', `127.0.0.1 ${port}`));
    // Both have synchronised once they acknowledge a write.
    await load({ port }, { clients: 1, forMs: 1, waitFor: 2 });
    return { port, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

const streamModule = '/usr/lib/nginx/modules/ngx_stream_module.so';

/** Debian has the module in a package of its own. Other builds of nginx contain it. */
export function hasStreamModule(): boolean {
  const { stderr } = spawnSync('nginx', ['-V'], { encoding: 'utf8' });
  return existsSync(streamModule) || /--with-stream(\s|$)/.test(stderr);
}

/** As TCP proxies, one process and one thread each, before `upstream`. */
export async function startNginx(upstream: number): Promise<Peer> {
  return await start((port, dir) => {
    const module = existsSync(streamModule) ? `load_module ${streamModule};` : '';
    const server = `server { listen 127.0.0.1:${port}; proxy_pass 127.0.0.1:${upstream}; }`;
    writeFileSync(
      join(dir, 'conf'),
      `${module} daemon off; master_process off; pid ${dir}/pid; error_log ${dir}/log;
       events { worker_connections 1024; } stream { ${server} }`,
    );
    return ['nginx', '-p', dir, '-c', join(dir, 'conf'), '-e', join(dir, 'log')];
  });
}

export async function startHaproxy(upstream: number): Promise<Peer> {
  return await start((port, dir) => {
    writeFileSync(
      join(dir, 'conf'),
      `global\n  nbthread 1\ndefaults\n  mode tcp\n  timeout connect 5s\n  timeout client 60s\n  timeout server 60s
listen hop\n  bind 127.0.0.1:${port}\n  server upstream 127.0.0.1:${upstream}\n`,
    );
    return ['haproxy', '-db', '-f', join(dir, 'conf')];
  });
}

async function start(commandOf: (port: number, dir: string) => readonly string[]): Promise<Peer> {
  const dir = mkdtempSync(join(tmpdir(), 'rl-peer-'));
  const port = (await reservePorts(1))[0]!;
  const [program, ...args] = commandOf(port, dir);
  const child = spawn(program!, args, { stdio: ['ignore', 'ignore', 'pipe'] });
  let stderr = '';
  child.stderr.on('data', (data: Buffer) => (stderr += data.toString()));
  const stop = async (): Promise<void> => {
    await end(child);
    rmSync(dir, { recursive: true, force: true });
  };
  try {
    await until(`${program} to listen`, () => child.exitCode === null && answers(port), {
      show: () => stderr,
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return { port, cpuSeconds: () => cpuSecondsOf(child.pid!), stop };
}

export async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exit = once(child, 'exit');
  child.kill('SIGKILL');
  await exit;
}

async function answers(port: number): Promise<boolean> {
  const socket = connect({ host: '127.0.0.1', port });
  try {
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

/** User and system time, in hundredths of a second, are fields 14 and 15. */
export function cpuSecondsOf(pid: number): number {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return (Number(fields[11]) + Number(fields[12])) / 100;
  } catch {
    return NaN;
  }
}

import { randomUUID } from 'node:crypto';
import { dirname, join } from 'node:path';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { nameErlangNode } from './documents.ts';
import { readTickSeconds } from './setting-table.ts';

export function quoteErlangNode(id: string): string {
  return `'${nameErlangNode(id)}'`;
}

/** An Erlang binary such as `<<97,98>>` for `ab`. As numbers, no character in a database's name can end the literal. */
export function quoteErlangBinary(text: string): string {
  return `<<${Buffer.from(text).join()}>>`;
}

/**
 * Runs Erlang code in a server, as CouchDB's `remsh` does. It starts a hidden node, which listens nowhere and dials the
 * server past the proxy. The code goes on in the server if `signal` aborts. `erl_call` would be lighter, but it needs a
 * host name that resolves.
 */
export async function runInServer(node: ServerNode, code: string, signal?: AbortSignal): Promise<void> {
  const { erlexec, boot } = node.installation.programs as Record<'erlexec' | 'boot', string>;
  const call = `rpc:call(${quoteErlangNode(node.id)}, erlang, apply, [fun() -> ${code}, done end, []])`;
  const script = `case ${call} of done -> halt(0); Failure -> io:format("~0p~n", [Failure]), halt(1) end.`;
  const command = [
    [erlexec, '-boot', boot.replace(/\.boot$/, ''), '-noinput', '+S', '1:1', '+sbwt', 'none', '+Q', '1024'],
    ['-name', nameErlangNode(`replab-${randomUUID()}`), '-dist_listen', 'false', '-start_epmd', 'false'],
    [
      '-erl_epmd_port',
      String(node.ports['erlang']),
      '-kernel',
      'net_ticktime',
      String(readTickSeconds(node.readSetting().options)),
    ],
    ['-eval', script],
  ].flat();
  const env = {
    HOME: node.dir,
    ROOTDIR: join(erlexec, '../../..'),
    BINDIR: dirname(erlexec),
    EMU: 'beam',
    PROGNAME: 'erl',
    ERL_CRASH_DUMP_SECONDS: '0',
  };
  await node.run(command, { env, signal });
}

import { lookup } from 'node:dns/promises';
import type { NodeId } from '../../../replication/node-id.ts';
import { ReplabError, usageError } from '../../control/errors.ts';
import type { Driver } from '../real/driver.ts';
import type { Endpoint, RealEngine } from '../real/real-engine.ts';
import { formatServerAddress, hideLogin, normalizeHost } from './attachment.ts';
import type { Attachment } from '../../control/attachment.ts';

const answerMs = 10_000;
/** A server may be down for a while. Other failures, such as a wrong password, do not end by themselves. */
const absences = /ECONNREFUSED|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH/;

interface Failure {
  readonly isAbsent: boolean;
  readonly text: string;
}

/**
 * Logs in to each server, and creates replab's table if the user allows writes. Returns a sentence for each server that
 * is down. Throws if all are, or if one refuses.
 */
export async function contactServers(
  engine: RealEngine,
  { servers, mayWrite }: Attachment,
  signal: AbortSignal,
): Promise<readonly string[]> {
  await refuseDoubles(servers);
  const visit = (id: NodeId, use: (driver: Driver) => Promise<void>) =>
    visitServer(engine, id, servers[id]!, signal, use);
  const [ids, writers] = [Object.keys(servers), new Set<NodeId>()];
  let needsTable = false;
  const visits = ids.map((id) =>
    visit(id, async (driver) => {
      if ((await driver.locate()).leads) writers.add(id);
      needsTable = mayWrite && driver.createKeyTable !== undefined;
    }),
  );
  const failures = (await Promise.all(visits)).filter((one) => one !== null);
  const fatal = failures.find(({ isAbsent }) => !isAbsent || failures.length === ids.length);
  if (fatal !== undefined) throw new ReplabError('attach-failed', { detail: fatal.text });
  if (needsTable) {
    const detail = `\`--write\` needs one server that takes writes, for replab's table, but ${writers.size} do`;
    if (writers.size !== 1) throw new ReplabError('attach-failed', { detail });
    const failure = await visit([...writers][0]!, (driver) => driver.createKeyTable!());
    if (failure !== null) throw new ReplabError('attach-failed', { detail: failure.text });
  }
  return failures.map(({ text }) => `${text}.`);
}

/** One server under two names would look like two leaders. */
async function refuseDoubles(servers: Attachment['servers']): Promise<void> {
  const resolved = Object.values(servers).map(async (server) => {
    // The login reports a name that does not exist.
    const found = await lookup(server.host, { all: true }).catch(() => []);
    return { server, addresses: found.map(({ address }) => `${normalizeHost(address)} ${server.port}`) };
  });
  const all = await Promise.all(resolved);
  for (const [i, { server, addresses }] of all.entries()) {
    const same = all.slice(0, i).find((other) => other.addresses.some((one) => addresses.includes(one)));
    if (same !== undefined)
      throw usageError(
        'attach',
        `${formatServerAddress(same.server)} and ${formatServerAddress(server)} are the same server.`,
      );
  }
}

async function visitServer(
  engine: RealEngine,
  id: NodeId,
  endpoint: Endpoint,
  interrupted: AbortSignal,
  use: (driver: Driver) => Promise<void>,
): Promise<Failure | null> {
  const open = await engine.loadDriver();
  const late = AbortSignal.timeout(answerMs);
  const signal = AbortSignal.any([interrupted, late]);
  let driver: Driver | null = null;
  const close = (): void => driver?.close();
  signal.addEventListener('abort', close);
  try {
    driver = await open(endpoint, signal);
    await use(driver);
    return null;
  } catch (error) {
    interrupted.throwIfAborted();
    const { message, code } = error as NodeJS.ErrnoException;
    const reason = late.aborted ? 'it does not answer' : hideLogin(message || String(code), endpoint);
    const text = `${id} (${formatServerAddress(endpoint)}) cannot be used: ${reason.replace(/\.$/, '')}`;
    return { isAbsent: late.aborted || absences.test(`${code} ${message}`), text };
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

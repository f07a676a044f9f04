/**
 * The first step of `replab attach URL…`, before a supervisor starts. It logs in to each server, probes it, and creates
 * replab's table if the user allows writes.
 *
 * A server that is down is tolerated. For example, with three URLs of which one refuses the connection, the cluster is attached,
 * and `absent` has a sentence about that one. A wrong password at any server, or no server that works, throws `attach-failed`.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { lookup } from 'node:dns/promises';
import type { NodeId } from '../../../replication/node-id.ts';
import { ReplabError, usageError } from '../../control/errors/errors.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import type { Driver } from '../driver.ts';
import type { ServerEngine } from '../server-engine.ts';
import { describeServerError, logInAt } from '../urls/log-in.ts';
import type { UrlServer } from '../urls/url-parts.ts';
import { formatServerAddress } from '../../../model/address.ts';
import { normalizeHost, viewAttachedServer } from './attachment.ts';
import type { Attachment, Endpoint } from '../../state/attachment.ts';
import type { ModeName } from '../../../replication/modes.ts';
import { useAndClose } from '../drivers/closing.ts';

/** A server may be down for a while. Other failures, such as a wrong password, do not end by themselves. */
const absences = /ECONNREFUSED|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|timeout expired/;

interface Contact {
  readonly engine: ServerEngine;
  readonly spec: ClusterSpec;
  readonly mayWrite: boolean;
  /** The time for the whole command. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

interface Visit {
  readonly id: NodeId;
  /** With the login that has worked. */
  readonly endpoint: Endpoint;
  readonly failure: { readonly isAbsent: boolean; readonly text: string } | null;
}

export async function contactServers(
  servers: readonly UrlServer[],
  contact: Contact,
): Promise<{ readonly attached: Attachment; readonly absent: readonly string[] }> {
  const { spec, mayWrite, timeoutMs } = contact;
  // The deadline comes before the command's own timeout, so that the error can name the silent server.
  const deadline = AbortSignal.timeout(Math.ceil(Math.max(0.8 * timeoutMs, timeoutMs - 1000)));
  // Once a server works, the silent ones get only a third of the time more, so that the supervisor can still start.
  const anyWorks = Promise.withResolvers<void>();
  const giveUpOnSilent = new AbortController();
  void anyWorks.promise
    .then(() => wait(timeoutMs / 3, null, { ref: false }))
    .then(() => giveUpOnSilent.abort());
  await refuseDoubles(servers.map(({ endpoint }) => endpoint));

  // Visit all servers at once, and note which of them take writes.
  const leaders = new Set<NodeId>();
  let needsTable = false;
  const visits = await Promise.all(
    spec.nodes.map(async (id, i) => {
      const noteRole = async (driver: Driver): Promise<void> => {
        if ((await driver.locate()).leads) leaders.add(id);
        needsTable = mayWrite && driver.createKeyTable !== undefined;
      };
      const signal = AbortSignal.any([deadline, giveUpOnSilent.signal]);
      const visit = await visitServer(id, servers[i]!, contact, signal, noteRole);
      if (visit.failure === null) anyWorks.resolve();
      return visit;
    }),
  );

  const failures = visits.flatMap(({ failure }) => failure ?? []);
  const refusal = failures.find(({ isAbsent }) => !isAbsent);
  const haveAllFailed = failures.length === visits.length;
  const fatal = refusal ?? (haveAllFailed ? failures[0] : undefined);
  if (fatal !== undefined) throw new ReplabError('attach-failed', { detail: fatal.text });

  if (needsTable) {
    const detail = `\`--write\` needs one server that takes writes, for replab's table, but ${leaders.size} do`;
    if (leaders.size !== 1) throw new ReplabError('attach-failed', { detail });
    const { id, endpoint } = visits.find((visit) => leaders.has(visit.id))!;
    const { failure } = await visitServer(id, { endpoint, fallbacks: [] }, contact, deadline, (driver) =>
      driver.createKeyTable!(),
    );
    if (failure !== null) throw new ReplabError('attach-failed', { detail: failure.text });
  }
  return {
    attached: { servers: chooseEndpoints(servers, visits), mayWrite },
    absent: failures.map(({ text }) => `${text}.`),
  };
}

/** A URL can have several possible logins (`fallbacks`). A server that is down gets the one that has worked for another. */
function chooseEndpoints(servers: readonly UrlServer[], visits: readonly Visit[]): Attachment['servers'] {
  const { user, password } = visits.find(({ failure }) => failure === null)!.endpoint;
  return Object.fromEntries(
    visits.map(({ id, endpoint, failure }, i) => {
      const others = failure === null ? [] : servers[i]!.fallbacks.map((fallback) => fallback.endpoint);
      return [
        id,
        others.find((login) => user !== null && login.user === user && login.password === password) ??
          endpoint,
      ];
    }),
  );
}

/** Throws if two URLs resolve to the same address and port. One server under two names would look like two leaders. */
async function refuseDoubles(servers: readonly Endpoint[]): Promise<void> {
  const resolved = servers.map(async (server) => {
    // A host name that does not resolve is reported later, by the login.
    const found = await lookup(server.host, { all: true }).catch(() => []);
    return { server, addresses: found.map(({ address }) => `${normalizeHost(address)} ${server.port}`) };
  });
  const all = await Promise.all(resolved);
  for (const [i, { server, addresses }] of all.entries()) {
    const same = all
      .slice(0, i)
      .find((other) => other.addresses.some((address) => addresses.includes(address)));
    if (same !== undefined)
      throw usageError(
        'attach',
        `${formatServerAddress(same.server)} and ${formatServerAddress(server)} are the same server.`,
      );
  }
}

async function visitServer(
  id: NodeId,
  server: UrlServer,
  { engine, spec, signal: interrupted }: Contact,
  deadline: AbortSignal,
  use: (driver: Driver) => Promise<void>,
): Promise<Visit> {
  const [open, recipe] = await Promise.all([
    engine.loadDriver(),
    engine.modes[spec.mode as ModeName]!.loadRecipe(spec.options),
  ]);
  const signal = AbortSignal.any([interrupted, deadline]);
  try {
    const endpoint = await logInAt(server, async (tried) => {
      await engine.attaching!.checkServer?.(tried, signal);
      const found = (await engine.attaching!.identifyServer?.(tried, signal)) ?? engine.name;
      if (found !== engine.name) throw new Error(`it runs ${found}, and another server runs ${engine.name}`);
      await useAndClose(await open(tried, signal), signal, use);
      return tried;
    });
    const view = viewAttachedServer(spec, { [id]: endpoint }, id);
    await useAndClose(recipe.control(view), signal, (control) => control.status());
    return { id, endpoint, failure: null };
  } catch (error) {
    interrupted.throwIfAborted();
    if (error instanceof ReplabError) throw error;
    const { endpoint } = server;
    const reason = deadline.aborted
      ? `it does not answer in the time that \`--timeout\` leaves${endpoint.tls ? '; a server without TLS may stay silent' : ''}`
      : describeServerError(error, server);
    const text = `${id} (${formatServerAddress(endpoint)}) cannot be used: ${reason}`;
    return { id, endpoint, failure: { isAbsent: deadline.aborted || absences.test(reason), text } };
  }
}

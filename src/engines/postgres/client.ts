/**
 * Configures a client of the library `pg`, and adds the two login checks of libpq that it lacks: `channel_binding=require`
 * and `require_auth`. With `require_auth=scram-sha-256`, a server that asks for a cleartext password gets none.
 */
import type { Socket } from 'node:net';
import pg from 'pg';
import type { Endpoint, PgClientSettings } from '../../cluster/state/attachment.ts';
import { buildTlsOptions } from '../../cluster/servers/drivers/tls-options.ts';
import { ownPgApplicationName } from '../../wire/postgres/startup.ts';

/** A client of `pg` that takes all its settings from the endpoint, and none from the `PG*` variables. */
export function createPgClient(
  { host, port, password, tls, postgres = {}, ...login }: Endpoint,
  socket: Socket,
): pg.Client {
  const user = login.user ?? 'postgres';
  const untypedOptions = {
    sslnegotiation: tls?.isDirect === true ? 'direct' : 'postgres',
    enableChannelBinding: tls !== undefined && (postgres.channelBinding ?? 'disable') !== 'disable',
  };
  const client = new pg.Client({
    ...(untypedOptions as pg.ClientConfig),
    host,
    port,
    user,
    database: login.database ?? user,
    password: () => password ?? refuseMissingPassword(),
    application_name: postgres.applicationName ?? (login.asApp ? 'replab' : ownPgApplicationName),
    client_encoding: 'utf8',
    connectionTimeoutMillis: postgres.connectMs ?? 0,
    keepAlive: postgres.keepAliveMs !== undefined,
    keepAliveInitialDelayMillis: postgres.keepAliveMs ?? 0,
    ssl: tls === undefined ? false : buildTlsOptions(tls),
    stream: () => socket,
  });
  // The constructor fills these from variables if they are empty, and PgBouncer refuses any value for them.
  const { connectionParameters } = client as unknown as { readonly connectionParameters: object };
  Object.assign(connectionParameters, { options: postgres.options, replication: undefined });
  guardLogin(client.connection, postgres, tls !== undefined);
  catchParserErrors(client.connection);
  return client;
}

/** The parser of `pg` throws inside a listener, for example if the server asks for Kerberos. That would end the process. */
function catchParserErrors(connection: pg.Connection): void {
  type Source = { on(event: string, listener: (data: unknown) => void): unknown };
  const inner = connection as unknown as { attachListeners(source: Source): void };
  const attach = inner.attachListeners.bind(inner);
  const guard = (listener: (data: unknown) => void) => (data: unknown) => {
    try {
      listener(data);
    } catch (error) {
      const isMethod = String(error).includes('Unknown authentication');
      connection.emit(
        'error',
        isMethod
          ? new Error('the server asks for a login with GSSAPI, SSPI or OAuth, which replab lacks')
          : error,
      );
    }
  };
  inner.attachListeners = (source) => attach({ on: (event, listener) => source.on(event, guard(listener)) });
}

function refuseMissingPassword(): never {
  const message = 'the server asks for a password, and the URL, PGPASSWORD and the password file have none';
  throw Object.assign(new Error(message), { code: '28P01' });
}

/** `pg` answers any request for a password. These listeners run before its own, so a refused method gets no password. */
function guardLogin(
  connection: pg.Connection,
  { channelBinding, methods }: PgClientSettings,
  hasTls: boolean,
): void {
  let hasAuthenticated = false;
  const refuse = (message: string): void => {
    connection.emit('error', new Error(message));
    connection.stream.destroy();
  };
  const check = (method: string, binds = false): void => {
    // SCRAM counts only after its last message, in which the server proves that it knows the password.
    hasAuthenticated = method !== 'scram-sha-256';
    if (channelBinding === 'require' && !binds)
      refuse('channel_binding=require needs TLS and a login with SCRAM, and the server does not offer both');
    else if (methods?.includes(method) === false)
      refuse(`the login method of the server is ${method}, which require_auth does not allow`);
  };
  connection.on('authenticationCleartextPassword', () => check('password'));
  connection.on('authenticationMD5Password', () => check('md5'));
  connection.on('authenticationSASL', ({ mechanisms }: { readonly mechanisms: readonly string[] }) =>
    check('scram-sha-256', hasTls && mechanisms.includes('SCRAM-SHA-256-PLUS')),
  );
  connection.on('authenticationSASLFinal', () => (hasAuthenticated = true));
  connection.once('readyForQuery', () => {
    if (!hasAuthenticated) check('none');
  });
}

import type { ModeName } from '../../replication/modes.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import type { UrlReader } from './urls/url-parts.ts';
import type { OpenDriver } from './driver.ts';
import type { ServerRecipe } from './server.ts';
import type { Endpoint } from '../state/attachment.ts';
import type { Engine, Database, EngineMode } from './kind.ts';

/**
 * The facts of a real engine: a database that replab did not write, such as PostgreSQL. `defineServerEngine` completes them
 * to the engine's descriptor. Every command imports these facts, so code that needs a client library loads only on demand.
 */
export interface ServerEngine
  extends
    Database,
    Pick<Engine, 'aliases' | 'databaseNames' | 'loadReloader' | 'loadSettingTable' | 'wire'>,
    Partial<
      Pick<Engine, 'namesSuspects' | 'suspectsBothWays' | 'variables' | 'urlForms' | 'drops' | 'filters'>
    > {
  /** The schemes of its URLs, without the colon. The first one is for the URLs that replab prints. */
  readonly schemes: readonly [string, ...string[]];
  /** Absent if `attach` cannot connect to this engine. */
  readonly attaching?: {
    loadUrlReader(): Promise<UrlReader>;
    /** Rejects if the server is of a kind that replab cannot watch. */
    checkServer?(endpoint: Endpoint, signal: AbortSignal): Promise<void>;
    /** For engines that share a scheme: the name of the server's engine. It may reject as `checkServer` does. */
    identifyServer?(endpoint: Endpoint, signal: AbortSignal): Promise<string>;
  };
  /** For servers whose HTTP interface answers only for a host name that is made from the password. */
  nameHost?(password: string): string;
  /** Whether the error of a new connection is the server's refusal of the user or the password. */
  isLoginRefusal?(error: Error & { readonly code?: unknown; readonly errno?: unknown }): boolean;
  /** The user and the database with which clients log in to a cluster of replab. */
  readonly login: Pick<Endpoint, 'user' | 'database'>;
  /** Its client libraries expect the URL of the server, and name the database in each call. */
  readonly urlOmitsDatabase?: true;
  /** The user with all rights, if `login` has none, or one that lacks some. Both have the same password. */
  readonly adminUser?: string;
  readonly modes: Readonly<Partial<Record<ModeName, ServerMode>>>;
  readonly sql?: Engine['sql'];
  loadDriver(): Promise<OpenDriver>;
}

export interface ServerMode extends EngineMode {
  loadRecipe(options: ModeOptions): Promise<ServerRecipe>;
}

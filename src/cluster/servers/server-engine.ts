import type { ModeFace } from '../../replication/mode.ts';
import type { ModeName } from '../../replication/modes.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import type { UrlReader } from './urls/url-parts.ts';
import type { OpenDriver } from './driver.ts';
import type { ServerRecipe } from './server.ts';
import type { Endpoint } from '../control/attachment.ts';
import type { Engine } from './kind.ts';

/**
 * A database that replab did not write. Every command imports the row of each engine, so a row loads the code that
 * needs a client library only on demand.
 */
export interface ServerEngine extends Engine {
  /** The names of its packages, for the advice to install it. */
  readonly packages: { readonly debian: string; readonly brew: string };
  /** The schemes of its URLs, without the colon. The first one is for the URLs that replab prints. */
  readonly schemes: readonly [string, ...string[]];
  /** Absent if `attach` cannot connect to this engine. */
  readonly attaching?: {
    loadUrlReader(): Promise<UrlReader>;
    /** Rejects if the server is of a kind that replab cannot watch. */
    checkServer?(endpoint: Endpoint, signal: AbortSignal): Promise<void>;
  };
  /** Its clients understand an error of RESP, so a cluster address can tell them that no node takes writes. */
  readonly speaksResp?: true;
  /** For servers without a login, whose HTTP interface answers only for a host name that is made from the password. */
  nameHost?(password: string): string;
  /** Its servers do not say which other servers they miss. */
  readonly hidesSuspects?: true;
  /** Whether the error of a new connection is the server's refusal of the user or the password. */
  isLoginRefusal?(error: Error & { readonly code?: unknown; readonly errno?: unknown }): boolean;
  /** The user and the database with which clients log in to a cluster of replab. */
  readonly login: Pick<Endpoint, 'user' | 'database'>;
  readonly modes: Readonly<Partial<Record<ModeName, ServerMode>>>;
  /**
   * Null if the engine is not installed. It never talks to a server that runs on the machine. The search for an npm
   * package begins at `from`, or else in the working directory.
   */
  find(env: Readonly<Record<string, string | undefined>>, from?: string): Promise<Installation | null>;
  loadDriver(): Promise<OpenDriver>;
}

export interface ServerMode {
  readonly face: ModeFace;
  /** Why this installation cannot run the mode with these options, in a sentence; null if it can. */
  findMisfit?(installation: Installation, options: ModeOptions): string | null;
  /** Why the options cannot give `--durability full`, in a sentence; null if they can. */
  whyNotDurable?(options: ModeOptions): string | null;
  loadRecipe(options: ModeOptions): Promise<ServerRecipe>;
}

export interface Installation {
  /** Such as `15.20`. */
  readonly version: string;
  /** The path of the server program. */
  readonly server: string;
  /** The paths of the other programs that were found, by name. */
  readonly programs: Readonly<Record<string, string>>;
}

export type { Endpoint };

/**
 * Describes an engine, the program that runs on the nodes, by its abilities. General code asks for an ability, and never for a
 * name. For example, `trap` works if `engine.wire` is present, as it is for PostgreSQL, and not for etcd.
 *
 * The *kind* of a cluster is its replication mode on its engine, such as single-leader on PostgreSQL.
 */
import type { ModeDescriptor } from '../../replication/mode.ts';
import type { AnyModeName } from '../../replication/modes.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import type { ClientVariables } from './client-variables.ts';
import type { FaultMisfits } from '../../faults/on-engines.ts';
import type { WireProtocol } from '../../wire/conversation.ts';
import type { SqlGrammar } from '../../lib/sql/split.ts';
import type { Endpoint } from '../state/attachment.ts';
import type { Lagging } from './lagging.ts';
import type { UrlForms } from './url-forms.ts';
import type { SettingTable } from './setting-table.ts';

/**
 * A process resolves the kind once, and hands it down. A client and a supervisor each add the code that only they need: see
 * `ClientKind` and `SupervisorKind`.
 */
export interface ClusterKind extends EngineMode {
  readonly engine: Engine;
}

/** The names of a kind. A specification and a snapshot both have these fields. */
export interface EngineAndMode {
  readonly engine: string;
  readonly mode: string;
}

/** Every command imports these facts about each engine. */
export interface Engine {
  /** The word for `--engine`. */
  readonly name: string;
  /** Other names that users try. replab answers them with a suggestion. */
  readonly aliases: readonly string[];
  /** The name of the product, such as `PostgreSQL`. */
  readonly title: string;
  /** The product that headings and errors name. Absent: they speak only of the cluster and its mode. */
  readonly productTitle?: string;
  /** Replaces `name` in the refusal of a fault, if `--engine` does not take that word. */
  readonly refusalName?: string;
  /** The product that users mean by `--shards`, and that replab does not run. */
  readonly shardedProduct?: string;
  /** The first is the default. */
  readonly modes: Readonly<Partial<Record<AnyModeName, EngineMode>>>;
  /** The server that the machine must have. Null: there is nothing to find or install. */
  readonly database: Database | null;
  /**
   * Nodes exchange replab's frames, so the proxy can tell messages apart: it records them, and gives them lanes.
   * Otherwise a link carries a stream of bytes.
   */
  readonly sendsFrames: boolean;
  /** A cut drops the messages between nodes. Otherwise it holds them back until the heal. */
  readonly cutsDrop?: true;
  /** The faults that cannot act on these nodes, each with the reason. */
  readonly faultMisfits: FaultMisfits;
  /** The protocol of its clients, if the proxy can find commits in it. Traps and `sweep` need that. */
  readonly wire?: WireProtocol;
  /** Its log consists of replab's entries, so replab can read the rows and the client of each write there. */
  readonly logsEntries?: true;
  /** A request can name the newest epoch that its client has seen, which fences an older leader. */
  readonly checksClientEpochs?: true;
  readonly sql: SqlDialect;
  /** The values of `--database`. Absent if the engine has only one space of keys. */
  readonly databaseNames?: {
    readonly pattern: RegExp;
    readonly expected: string;
    readonly fallback: string;
    /** The default for a user's own program or data, if `fallback` shows a table of replab. */
    readonly forPrograms?: string;
  };
  readonly variables: ClientVariables;
  readonly urlForms?: UrlForms;
  /** What `lost` and `run` can name of the commits that a failover drops: `the rows in the WAL of the old leader`. */
  readonly drops?: string;
  /** Matches each `name=value` of `--config` with which a follower can pass a write's position without applying it. */
  readonly filters?: RegExp;
  /** The nodes that report which other nodes they suspect to be down. */
  readonly namesSuspects: 'all' | 'followers' | 'none';
  /** Two nodes have one connection for both directions, so a silence in one of them makes each suspect the other. */
  readonly suspectsBothWays?: true;
  /** replab cannot tell which nodes keep a key, how many have a write, or what a session has seen. */
  readonly hidesReplication?: true;
  /** replab knows a node only by what it prints. Any field may be missing, and a position may also count reads. */
  readonly printsStatus?: true;
  /** Only replab's own clients can use its ports. */
  readonly hasPrivatePorts?: true;
  /** During a handover, a write may fail. Otherwise it waits for the new leader. */
  readonly handoverFailsWrites?: true;
  /** A slow link would trip the timeouts of its nodes, so the supervisor raises them or adds the delay gradually. */
  readonly needsPacing?: true;
  /** Absent if the engine takes no `--config`. */
  readonly loadSettingTable?: () => Promise<SettingTable>;
  /** Absent unless its servers answer with an error while they load their data. */
  readonly loadReloader?: () => Promise<WhileLoading>;
}

/** Keeps the servers busy reloading their data until `work` has ended. Their connections stay open. */
export type WhileLoading = (
  leader: Endpoint,
  followers: readonly Endpoint[],
  work: () => Promise<void>,
) => Promise<void>;

export interface EngineMode {
  /** The mode as this engine has it: with the options, operations and fields of the engine. */
  readonly descriptor: ModeDescriptor;
  /** The way in which `lag` works with these options. */
  lagging(options: ModeOptions): Lagging;
  /** Why this installation cannot run the mode with these options, in a sentence; null if it can. */
  findMisfit?(installation: Installation, options: ModeOptions): string | null;
  /** True if the log lacks changes of the schema, so that nodes which have caught up may still lack a table. */
  omitsSchema?(options: ModeOptions): boolean;
  /** True if its servers have `repeatRead` with these options. The check `stale-reads` needs that. */
  repeatsReads?(options: ModeOptions): boolean;
  /** Why the options cannot give `--durability full`, in a sentence; null if they can. */
  whyNotDurable?(options: ModeOptions): string | null;
}

/** A server that users can install. */
export interface Product {
  /** The word for `--engine` and `engines install`. */
  readonly name: string;
  readonly title: string;
  readonly packages: {
    /** Absent if Debian has no package. */
    readonly debian?: string;
    readonly brew: string;
    /** `engines install` takes these packages of conda-forge, all in one version. Absent if there are none. */
    readonly conda?: readonly [string, ...string[]];
    /** conda-forge has no build for Arm. */
    readonly isCondaX64Only?: true;
  };
}

export interface Database extends Product {
  /** Another product that the same engine runs, as Valkey for Redis. */
  readonly variant?: Product;
  /** How many numbers of a version name its major version: 1 for PostgreSQL 18, and 2 for MariaDB 10.11. */
  readonly majorParts: 1 | 2;
  /** Whether this server can open kept data. Absent: only the major version that wrote them can. */
  opensKept?(server: Installation, kept: KeptData): boolean | Promise<boolean>;
  readonly search: ServerSearch;
  /** The installation that runs if the user names no version; null if there is none. */
  find(env: Readonly<Record<string, string | undefined>>): Promise<Installation | null>;
}

export interface KeptData {
  /** The directory of the cluster, with all its disks. */
  readonly dir: string;
  readonly options: ModeOptions;
  /** The product and major version that ran last; null if that is not known. */
  readonly writer: { readonly product: string; readonly version: string | null } | null;
}

/** Tells installations/find.ts where the servers of an engine may be, and which of them are usable. */
export interface ServerSearch {
  /** The file names of the server program. */
  readonly names: readonly string[];
  /** Folders with a `bin` that is not on the PATH. Each pattern ends with `*` for a version. */
  readonly versionedDirs: readonly string[];
  /** The server that the project around `dir` has installed as an npm package. */
  readonly findInProject?: (dir: string) => string | null;
  /**
   * Null if the program is another product, does not run, or lacks a tool; the search then goes on. It never talks to a
   * server that runs on the machine.
   */
  inspect(server: string, env: Readonly<Record<string, string | undefined>>): Promise<Installation | null>;
}

/** The ways in which the SQL of an engine differs from that of SQLite. */
export interface SqlDialect {
  readonly grammar?: SqlGrammar;
  /** SQLite runs inside the node, so no SQL client or migration tool can connect. */
  readonly isEmbedded?: true;
  /** The clients from which a command with a backslash may come. The default is psql. */
  readonly backslashClients?: string;
  /** The query that lists the tables of users. */
  readonly listTables?: string;
  /** A SELECT can write, through a function, a sequence or a lock. */
  readonly queriesMayWrite?: true;
  /** An open transaction is rolled back when its client disconnects. */
  readonly endsWithClient?: true;
}

export interface Installation {
  /** Such as `15.20`. */
  readonly version: string;
  /** The path of the server program. */
  readonly server: string;
  /** The name of `Database.variant`, if the server is that product. */
  readonly variant?: string;
  /** The paths of the other programs that were found, by name. */
  readonly programs: Readonly<Record<string, string>>;
}

import type { TrapManner } from '../../../model/commit.ts';
import type { HitView } from '../../../model/snapshot.ts';
import type { Document, ListSettings, Ran, Settings } from './command-line.ts';
import type { TrapHit } from '../../../model/trap-outcomes.ts';

/** The options of `replab up`, in camel case: `{ nodes: 3, sync: 1, writeTimeout: '2s' }`. */
export interface UpOptions extends Settings, ClusterFields {}

/** As `UpOptions`, with lists for the options that may occur several times. */
export interface ClusterOptions extends ListSettings, ClusterFields {
  /** More variables for a program or for `setup`, with a URL, a part of one or a constant: `['READ_URL=replicas']`. */
  readonly env?: string | readonly string[];
  /** Settings of the database server, for all nodes or one: `['work_mem=64MB', 'n2:hot_standby_feedback=on']`. */
  readonly config?: string | readonly string[];
  /** Files with a schema or a dump, which are loaded in this order. `reset` returns to their data. */
  readonly init?: string | readonly string[];
}

interface ServeFields {
  /** A second store beside the SQL database: `redis` or `valkey`, perhaps with a version. */
  readonly with?: string;
  /** The shell command of a server or worker. It may also come from `file`. */
  readonly serve?: string;
  /** A shell command that ends with exit 0 once the server is ready. */
  readonly ready?: string;
}

/** The options of `replab run`. */
export interface ProgramOptions extends ClusterOptions, ServeFields {
  /** If the program fails, the cluster keeps running, also after this process. */
  readonly leaveUp?: boolean;
  /** The file for the page of the run. */
  readonly report?: string;
  /** Ends the program after this time, with the exit code 5. */
  readonly timeout?: Duration;
}

/** The options of `replab sweep`. */
export interface SweepSettings extends ClusterOptions, ServeFields {
  /** The default is true: an uncertain result, or a run that has stopped halfway, gives exit code 2. */
  readonly strict?: boolean;
  /** The server stays between the runs. */
  readonly keepServer?: boolean;
  /** A shell command that cleans up before each run. */
  readonly beforeEach?: string;
  /** The keys that may be absent, but are compared if they are present: `['price:*']`. */
  readonly cache?: string | readonly string[];
  readonly jobs?: number;
}

/** The options of `replab drill`. */
export interface DrillSettings extends ClusterOptions, ServeFields {
  /** The time in which the server has to recover. */
  readonly within?: Duration;
  /** The scenarios, such as `stale-dns`. */
  readonly only?: string | readonly string[];
  /** Also runs the scenarios that are not among the defaults. */
  readonly all?: boolean;
  /** The database stays unavailable for at least this time. */
  readonly outage?: Duration;
  /** A shell command that has to exit with 0 before each fault and after each recovery. */
  readonly verify?: string;
  /** The drill stops at its first failure, and that cluster keeps running, also after this process. */
  readonly leaveUp?: boolean;
  readonly jobs?: number;
}

export interface Drilled extends Ran {
  readonly document: Document & {
    /** One for each scenario. A `verdict` is a result with dashes, such as `recovered` or `never-recovered`. `store` comes with `with`. */
    readonly runs: readonly Readonly<
      Record<'scenario' | 'verdict' | 'summary', string> & { store?: string }
    >[];
  };
}

interface ClusterFields {
  /** A file with more options, such as `replab.yaml`. The library reads none by itself. */
  readonly file?: string;
  /** If absent, the cluster gets a new name, so that several clusters can run at the same time. */
  readonly name?: string;
  /** A real database instead of the built-in nodes, such as `redis`, or `postgres@18` for one version. It must be installed. */
  readonly engine?: string;
  /** The database that clients get; on Redis, its number. */
  readonly database?: string | number;
  /** A shell command that runs after `init`, such as migrations. `reset` returns to its result. */
  readonly setup?: string;
  readonly nodes?: number;
  /** The number of parts into which the keys are divided. Each part has its own leader. */
  readonly shards?: number;
  /** The followers that must have a write before it is acknowledged: `none`, a number, `all`, `majority`, or a node. */
  readonly sync?: string | number;
  /** Several settings at once, such as `consensus`. A setting that is given beside it wins. */
  readonly preset?: string;
  /** The way in which a silent leader is replaced. */
  readonly failover?: 'manual' | 'naive' | 'quorum';
  /** Connections at an old leader are reset, stay there, hear nothing more, or lose all packets (only on Linux). */
  readonly address?: 'close' | 'stale' | `stale:${string}` | 'silent' | 'blackhole';
  /** Connections of readers are reset, stay at a promoted follower, or hear nothing more from a dead one, with or without packet loss. */
  readonly replicaAddress?: 'close' | 'stale' | 'silent' | 'blackhole';
  /** The port of the cluster address. */
  readonly port?: number;
  readonly durability?: 'normal' | 'full';
  /** The regions: `eu,us,ap`, or `eu:n1,n2/us:n3`. `latency`: a preset, `150ms`, `eu:us=80ms,…`, or a file. */
  readonly regions?: string;
  readonly latency?: string;
  /** The followers apply each write this late: `5s`, or `n3:5s` for one follower. It begins after the set-up, and again after each `reset`. */
  readonly lag?: Duration;
  /** The kind of the replication log: the leader sends rows, statements, pages of its file, or a change table. */
  readonly log?: 'logical' | 'statement' | 'wal' | 'trigger';
  /** With a statement log: followers use the times, random numbers and ids of the leader. */
  readonly replaceValues?: 'off' | 'on';
  /** With `commit`, other writes go on while a transaction is held, and each is logged when it commits. */
  readonly logOrder?: 'execution' | 'commit';
  /** The bytes of a page of the database file: `8192`, or `n3=8192` for one node. */
  readonly pageSize?: string | number;
  /** With a trigger log: the tables and columns that followers get, such as `users.id,users.name,orders`. */
  readonly publish?: string;
  /** After how long a node ends a request of SQL. */
  readonly sqlTimeLimit?: Duration;
}

/** The options of `replab url`. */
export type UrlOptions = {
  readonly from?: string;
  readonly direct?: boolean;
  /** The user with all rights. Only on MySQL and MariaDB is that another one. */
  readonly admin?: boolean;
  /** The address that leads to the followers. */
  readonly replicas?: boolean;
  readonly format?: 'url' | 'hosts' | 'jdbc' | 'jdbc-hosts' | 'go';
};

/** A duration as on the command line: `250ms`, `10s`, `1m`. */
export type Duration = string;

export interface FaultOptions extends Settings {
  /** The time after which the fault ends by itself. */
  readonly for?: Duration;
}

/** An active fault. `heal` ends it and returns its effects. */
export interface Fault {
  readonly id: string;
  /** The fault as users type it. */
  readonly text: string;
  heal(): Promise<HitView | null>;
}

export interface TrapOptions extends FaultOptions, TrapManner {
  /** Fire at this one of the matching commits. The default is 1. */
  readonly nth?: number;
  /** A part of a statement, in which `*` stands for any text, or on an SQL server the name of a table. */
  readonly match?: string;
}

export interface Trap extends Fault {
  /** The commit at which the trap has fired, also after `heal`; null if it has not. This does not wait. */
  hit(): Promise<TrapHit | null>;
}

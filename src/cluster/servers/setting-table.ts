/**
 * Each real engine lists the settings of its servers that replab changes, each with its reason. The table is the one source for
 * the configuration that a server gets, for the output of `replab engines NAME`, and for the settings that `--config` refuses.
 *
 * For example, the entry `{ name: 'chttpd.port', ...sharedSettings.port }` gives each node its own port, and is printed as
 * "(a free port)". `--config` refuses that setting, and points to `--port`.
 */
import type { ServerConfig } from '../../model/spec.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import type { Installation } from './kind.ts';
import type { ServerNode, ServerView } from './server.ts';

/** Values by the name of their setting. */
export type ConfigValues = Readonly<Record<string, string>>;

/** A setting of a server that replab does not leave at its default. */
export interface SettingDefinition<N extends ServerView = ServerNode> {
  readonly name: string;
  /** With `ofNode`, this is only printed: the usual value, or a description in parentheses. */
  readonly value: string | number | ((options: ModeOptions) => string | number);
  /** The value at one node, if the nodes differ. Undefined: the node keeps the default. */
  readonly ofNode?: (node: N) => string | number | undefined;
  /** The value of a timeout while a fault delays replication: see `ServerPace.isPatient`. */
  readonly onSlowLink?: number;
  readonly why: string;
  /** replab owns the setting, so `--config` refuses it. A text says what to use instead. */
  readonly owned?: true | string;
}

/** Further settings that `--config` refuses, although replab leaves them alone. */
export interface ReservedSettings {
  readonly names: RegExp;
  readonly why: string;
  readonly instead?: string;
}

export interface SettingTable {
  /** `when` names the clusters that have these settings; null: all. */
  readonly groups: readonly { readonly when: string | null; readonly rows: readonly SettingDefinition[] }[];
  readonly reserved: readonly ReservedSettings[];
  /** Settings that run a program, load code or name a file. A lab or an answer file cannot give them. */
  readonly unsafeInLabs: readonly RegExp[];
  /** The sign between the words of a name, if users write both `-` and `_`. */
  readonly separator?: '-' | '_';
  /** No two nodes can have the same value of these. */
  readonly perNode?: readonly string[];
  /** A command that reads the settings and starts no server. `dir` is empty. Absent if the server checks none. */
  planTrial?(installation: Installation, settings: ConfigValues, dir: string): SettingTrial;
}

export interface SettingTrial {
  readonly command: readonly string[];
  readonly input?: string;
  /** The server's error message about a wrong setting, if it has any. */
  findRefusal(output: Readonly<Record<'stdout' | 'stderr', string>>): string | undefined;
}

/** The `ofNode` of a setting whose value only the recipe or the control knows. */
export const setElsewhere = (): undefined => undefined;

/** The usual part of `unsafeInLabs`. The settings of a module have a dot, and may do anything. */
export const sharedUnsafeNames = /command|cmd|librar|plugin|module|provider|debug|file(?!_size)|dir|path|\./;

/** The reasons that all engines share. */
export const sharedSettings = {
  address: { value: '127.0.0.1', why: 'only this machine may reach the server', owned: true },
  port: {
    value: '(a free port)',
    ofNode: (node) => node.endpoint.port,
    why: 'clients reach the server through the proxy',
    owned: '--port',
  },
  path: {
    value: '(in the folder of the node)',
    why: 'replab copies and removes the files of a node',
    owned: 'XDG_STATE_HOME',
  },
  source: {
    value: '(the link to the leader)',
    ofNode: setElsewhere,
    why: 'replab chooses the source of each follower',
    owned: '`replab switchover`',
  },
} as const satisfies Record<string, Omit<SettingDefinition, 'name'>>;

export const sharedReserves = {
  listeners: { why: 'a server listens only on its port at 127.0.0.1, without TLS' },
  paths: { why: sharedSettings.path.why, instead: sharedSettings.path.owned },
  log: { why: 'replab reads the log of the server', instead: '`replab logs`' },
} as const;

/** The values of `--config` for a node. Its own settings, such as `n2:work_mem`, win over those for all nodes. */
export function pickNodeConfig(config: ServerConfig | undefined, node: NodeId): ConfigValues {
  const all = Object.entries(config ?? {});
  const own = all.filter(([key]) => key.startsWith(`${node}:`));
  return Object.fromEntries([
    ...all.filter(([key]) => !key.includes(':')),
    ...own.map(([key, value]) => [key.slice(node.length + 1), value] as const),
  ]);
}

export function readNodeConfig(node: ServerView): ConfigValues {
  return pickNodeConfig(node.readSetting().config, node.id);
}

export function readSettingValue({ value }: Pick<SettingDefinition, 'value'>, options: ModeOptions): string {
  return String(typeof value === 'function' ? value(options) : value);
}

/** The values of only these settings at a node. `--config` wins. */
export function resolveListedSettings<N extends ServerView>(
  listed: readonly SettingDefinition<N>[],
  node: N,
): ConfigValues {
  const given = readNodeConfig(node);
  const { options, isPatient } = node.readSetting();
  const entries = listed.flatMap((setting) => {
    const onSlowLink = isPatient ? setting.onSlowLink : undefined;
    const value =
      given[setting.name] ??
      onSlowLink ??
      (setting.ofNode ? setting.ofNode(node) : readSettingValue(setting, options));
    return value === undefined ? [] : [[setting.name, String(value)] as const];
  });
  return Object.fromEntries(entries);
}

/** All settings of a node: those of `--config`, and those that are listed. */
export function resolveSettings(listed: readonly SettingDefinition[], node: ServerNode): ConfigValues {
  return { ...readNodeConfig(node), ...resolveListedSettings(listed, node) };
}

/** Why equal positions do not prove equal data under this `--config`, as a clause; null if they do. See `Engine.filters`. */
export function describeFilter(filters: RegExp | undefined, config: ServerConfig | undefined): string | null {
  const found = Object.entries(config ?? {}).find(([key, value]) =>
    filters?.test(`${key.split(':').at(-1)}=${value}`),
  );
  return found === undefined ? null : `with ${found.join('=')}, a follower can lack any write`;
}

/** Variables of the environment. Null removes one. */
export type Variables = Readonly<Record<string, string | null>>;

/** The environment variables, such as `REDIS_URL`, in which users' programs look for a server of an engine. */
export interface ClientVariables {
  /** The name of the variable that holds the URL. */
  readonly url: string;
  /** The words for the engine in the names of variables and in the schemes of URLs, also those that only a driver uses. */
  readonly words: readonly string[];
  /** Its clients cannot read a login in a URL, so only the variables of `list` have it. */
  readonly hasBareUrls?: true;
  /** The port at which its servers usually listen. */
  readonly defaultPort?: number;
  /** The usual ports of its poolers and routers, which lead to a server too. */
  readonly otherPorts?: readonly number[];
  /** The variables for the engine's own client. `saveFile` stores a file with the cluster, and returns its folder. */
  list?(login: ClientLogin, saveFile: (name: string, text: string) => string): Variables;
}

/** A part that the URL lacks is empty. */
type ClientLogin = Readonly<Record<'url' | 'host' | 'port' | 'user' | 'password' | 'database', string>>;

export const respVariables: ClientVariables = {
  url: 'REDIS_URL',
  words: ['redis', 'rediss', 'valkey', 'valkeys'],
  defaultPort: 6379,
  // Sentinel.
  otherPorts: [26_379],
  list: ({ host, port, password }) => ({
    REDIS_HOST: host,
    REDIS_PORT: port,
    REDIS_PASSWORD: password || null,
    REDISCLI_AUTH: password || null,
    // The user's own VALKEYCLI_AUTH would win over REDISCLI_AUTH, and their user name would not fit this password.
    VALKEYCLI_AUTH: null,
    REDIS_USERNAME: null,
  }),
};

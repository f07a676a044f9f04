/** The connection strings that the clients of an engine accept besides a URL with one host, such as a JDBC URL. */
export interface UrlForms {
  /** The URL parameters that make a client pick one of several hosts by its role. Absent: it takes a list of URLs. */
  readonly hostQuery?: QueryByRole;
  /** True if its driver for Go takes `USER:PASSWORD@tcp(HOST:PORT)/DATABASE`, and no URL. */
  readonly hasGoForm?: boolean;
  readonly jdbc?: {
    readonly scheme: string;
    /** The scheme for several hosts, if it differs. */
    readonly hostsScheme?: string;
    /** An option without which the driver writes only at the first of several hosts. */
    readonly hostsOption?: string;
    readonly hostQuery?: QueryByRole;
  };
}

type QueryByRole = Readonly<Record<'leader' | 'replicas', string>>;

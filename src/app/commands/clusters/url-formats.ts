import type { UrlForms } from '../../../cluster/servers/url-forms.ts';

export const urlFormats = ['url', 'hosts', 'jdbc', 'jdbc-hosts', 'go'] as const;
export type UrlFormat = (typeof urlFormats)[number];

export const urlParts = ['host', 'port', 'user', 'password', 'database'] as const;
export type UrlPart = (typeof urlParts)[number];

/** A part that the URL lacks is empty. */
export function splitLogin(url: string): Readonly<Record<UrlPart, string>> {
  const { hostname: host, port, username: user, password, pathname } = new URL(url);
  return { host, port, user, password, database: decodeURIComponent(pathname.slice(1)) };
}

/** The addresses of the nodes, for a client that chooses among them. */
export interface HostChoice {
  readonly role: 'leader' | 'replicas';
  readonly all: readonly string[];
  /** Those that have the role now. */
  readonly fitting: readonly string[];
}

/** Writes a URL in another format. A `choice` replaces its host. A format of JDBC needs `forms.jdbc`. */
export function reformatUrl(
  url: string,
  format: UrlFormat,
  forms: UrlForms,
  choice: HostChoice | null,
): string {
  const { host, pathname, username, password } = new URL(url);
  if (format === 'go' && forms.hasGoForm === true) return `${username}:${password}@tcp(${host})${pathname}`;
  const jdbc = format.startsWith('jdbc') ? forms.jdbc! : null;
  const query = choice === null ? undefined : (jdbc ?? forms).hostQuery?.[choice.role];
  const hosts = choice === null ? [host] : orderHosts(choice, query !== undefined);
  if (jdbc !== null) {
    const scheme = (choice && jdbc.hostsScheme) ?? jdbc.scheme;
    const options = [`user=${username}`, `password=${password}`, query, choice && jdbc.hostsOption];
    return `${scheme}://${hosts.join()}${pathname}?${options.filter(Boolean).join('&')}`;
  }
  return query === undefined
    ? hosts.map((one) => url.replace(host, one)).join()
    : `${url.replace(host, hosts.join())}?${query}`;
}

/** A client that does not ask the servers for their roles takes the first host that answers. */
function orderHosts({ role, all, fitting }: HostChoice, asksRoles: boolean): readonly string[] {
  if (asksRoles && role === 'leader') return all;
  if (!asksRoles && role === 'replicas' && fitting.length > 0) return fitting;
  return [...new Set([...fitting, ...all])];
}

/** The only host name for which a server of replab answers. A web page cannot send it without knowing it. */
export function nameSecretHost(password: string): string {
  return `${password}.localhost`;
}

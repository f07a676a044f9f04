/**
 * Matches the start of a URL with its user, and the password. People forget to encode a / or an @ in a password, so it
 * ends at the last @ before the parameters. The other two forms are for a password that looks like a parameter.
 */
export const userAndPassword = /^(\w+:\/\/[^:@/[]*):((?:(?!\?\w+=).)*|[^/]*|(?!\d+[/?,]).*)(?=@)/s;

/** A URL as output shows it: without a password. Other texts stay as they are. */
export function hidePassword(url: string): string {
  return url.replace(userAndPassword, '$1').replaceAll(/([?&]\w*password=)[^&]*/g, '$1…');
}

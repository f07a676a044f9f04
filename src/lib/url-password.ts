/**
 * Matches the start of a URL with its user, and the password. People forget to encode a / or an @ in a password, so it
 * ends at the last @ before the parameters. The other two forms are for a password that looks like a parameter.
 */
const userAndPassword = /^([\s,]?\w+:\/\/[^:/?[]*):(?:(?:(?!\?\w+=).)*|[^/]*|(?!\d+[/?,]).*)(?=@)/s;

/** For redis-cli, a login without a colon is a password. */
const passwordAlone = /^([\s,]?(?:redis|valkey)s?:\/\/)[^:]+@/i;

/** URLs as output shows them: without their passwords. Other texts stay as they are. */
export function hidePassword(text: string): string {
  return text
    .split(/(?=[\s,]\w+:\/\/)/)
    .map((url) =>
      userAndPassword.test(url) ? url.replace(userAndPassword, '$1') : url.replace(passwordAlone, '$1'),
    )
    .join('')
    .replaceAll(/([?&]\w*password=)[^&]*/gi, '$1…');
}

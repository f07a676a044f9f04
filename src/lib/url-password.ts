/**
 * Matches the start of a URL with its user, and the password. People forget to encode a / or an @ in a password, so it
 * ends at the last @ before the parameters. The other two forms are for a password that looks like a parameter.
 */
const userAndPassword = /^([\s,]?\w+:\/\/[^:/?[]*):(?:(?:(?!\?\w+=).)*|[^/]*|(?!\d+[/?,]).*)(?=@)/s;

/** A longer word is a value, and searching it would only delay the error. */
const longestUrl = 16_384;

/** For redis-cli, a login without a colon is a password. */
const passwordAlone = /^([\s,]?(?:redis|valkey)s?:\/\/)[^:]+@/i;

/** An error may repeat a word of the command line, such as a URL in the wrong place or `--password=…`. */
export function hideTypedPasswords(text: string, words: readonly string[]): string {
  let shown = text;
  for (const word of words.filter((one) => one.length <= longestUrl)) {
    const url = /\b\w+:\/\/.*/s.exec(word)?.[0];
    const hidden = url === undefined ? word.replaceAll(/((?:^--| )password=).*/gs, '$1…') : hidePassword(url);
    shown = shown.replaceAll(url ?? word, () => hidden);
  }
  return shown;
}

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

/** JSON may escape the slashes. Digits before a delimiter are a port, and a text that was cut ends with `…`. */
const loginInText =
  /(:(?:\\?\/){2}[^\s:/?,'"[]{0,256}):(?!\/\/|\d+[/\\?,;'")<…])(?:(?!:\/\/|\?\w+=)[^\s@]){1,4096}?(?:(?:@[^\s@/?,;'"]*)*(?=@)|(?= ?…))/g;

/** As `hidePassword`, for free text such as a program's output, in which white space ends a URL. */
export function hideUrlPasswords(text: string): string {
  return text
    .replaceAll(loginInText, '$1')
    .replaceAll(/((?:redis|valkey)s?:\/\/)[^\s:/@'",]+@/gi, '$1')
    .replaceAll(/([?&;]\w*(?:password|pwd)=)[^\s&'"]+/gi, '$1…');
}

/** A copy of plain JSON in which `hide` has seen each text. */
export function hideInJson<T>(data: T, hide: (text: string) => string): T {
  if (typeof data === 'string') return hide(data) as T;
  if (typeof data !== 'object' || data === null) return data;
  if (Array.isArray(data)) return data.map((one: unknown) => hideInJson(one, hide)) as T;
  return Object.fromEntries(Object.entries(data).map(([key, one]) => [key, hideInJson(one, hide)])) as T;
}

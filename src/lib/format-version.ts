/** True if `found` is a later version of the format `known`, as `replab.token/2` is of `replab.token/1`. */
export function isNewerFormat(found: unknown, known: string): found is string {
  const prefix = known.slice(0, known.lastIndexOf('/') + 1);
  if (typeof found !== 'string' || !found.startsWith(prefix)) return false;
  return Number(found.slice(prefix.length)) > Number(known.slice(prefix.length));
}

/** One character for each byte, so that names and offsets are right in every encoding. */
export function readLatin1(bytes: Uint8Array, from = 0, to = bytes.length): string {
  let text = '';
  // For a few bytes, a loop is faster than creating a subarray.
  if (to - from <= 32) for (let at = from; at < to; at++) text += String.fromCharCode(bytes[at]!);
  else
    for (let at = from; at < to; at += 4096)
      text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, Math.min(to, at + 4096))) as string;
  return text;
}

/** The inverse of `readLatin1`. It uses a loop, because `Uint8Array.from` is many times slower. */
export function writeLatin1(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}

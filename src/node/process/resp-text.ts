import { isUtf8 } from 'node:buffer';

/* ASCII without NUL is the same in latin1 and in UTF-8. Nearly all arguments are ASCII. */
// oxlint-disable-next-line no-control-regex
const plain = /^[\x01-\x7f]*$/;

/** Decodes the UTF-8 bytes in `latin1`. Keys and values must be text; `wrong` says why these bytes are not. */
export function decodeText(latin1: string): { readonly text: string } | { readonly wrong: string } {
  if (plain.test(latin1)) return { text: latin1 };
  if (latin1.includes('\0')) return { wrong: 'a NUL byte' };
  const bytes = Buffer.from(latin1, 'latin1');
  return isUtf8(bytes) ? { text: bytes.toString('utf8') } : { wrong: 'invalid UTF-8' };
}

/** Decodes all arguments, or returns the error reply about the first that is not text. */
export function decodeTexts(args: readonly string[]): readonly string[] | { readonly refusal: string } {
  if (args.every((arg) => plain.test(arg))) return args;
  const texts: string[] = [];
  for (const [i, arg] of args.entries()) {
    const decoded = decodeText(arg);
    if ('wrong' in decoded) {
      return { refusal: `ERR argument ${i + 1} holds ${decoded.wrong}; keys and values are text in UTF-8` };
    }
    texts.push(decoded.text);
  }
  return texts;
}

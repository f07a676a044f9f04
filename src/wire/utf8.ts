/** Every runtime has these classes, and they are pure. Only their types come with those of the platform. */
declare const TextDecoder: new (encoding: string) => { decode(bytes: Uint8Array): string };
declare const TextEncoder: new () => { encode(text: string): Uint8Array };

const decoder = new TextDecoder('utf-8');
const encoder = new TextEncoder();

export function readUtf8(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

export function writeUtf8(text: string): Uint8Array {
  return encoder.encode(text);
}

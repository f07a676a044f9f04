/** Bytecode fits only the Node.js that made it. Another one finds no file under its name, and compiles the script itself. */
export function bytecodePath(script: string): string {
  return `${script}.${process.version}-${process.platform}-${process.arch}.bytecode`;
}

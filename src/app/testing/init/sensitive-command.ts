/** Decides whether `init` may copy a shell command. In doubt it may not, and the user copies the command. */

/** The options by which a server listens on PORT. */
const listenOptions =
  /(?:--host[= ])?0\.0\.0\.0|(?:127\.0\.0\.1|localhost)(?=:\$)|(?:-[\w.-]+[= ])?"?\$(?:PORT|\{PORT(?::?-\d+)?\})/g;
/** Signs of a password or an address in any command. */
const sensitivePatterns: Readonly<Record<string, RegExp>> = {
  urlOrLogin: /:\/\/|@/,
  ipOrPort: /\d\.\d+\.\d+\.\d|[a-z]:\d/i,
  hostName: /\w\.(?:com|net|org|io|dev|cloud|local|internal|example)\b/i,
  assignment: /(?:^|[\s;&|("'=])\w+=/,
  secretWord: /pass(?!enger)|pwd|secret|token|key/i,
};

/** One call of an application server, whose options configure only HTTP. */
const knownServer =
  /^(?:bundle exec |bin\/|python3? -m )?(?:gunicorn|uvicorn|daphne|hypercorn|puma|unicorn|passenger|rails) [^;&|]*$/;

/** Plain words after a long option, as in `--services=web,sockets`, unless the option may name a server or a login. */
const wordOption =
  /\s--(?![\w-]*(?:db|data|sql|pg|postgres|redis|host|server|addr|user|auth|cred|login|pw|backend|upstream|target|endpoint))[a-z-]+[= ][a-z][a-z,-]*(?=\s|$)/g;

/** Further signs in any other command, whose arguments may mean anything. */
const unknownArgumentPatterns: Readonly<Record<string, RegExp>> = {
  dottedName: /\s[\w-]+(?:\.[\w-]+){2,}(?:\s|$)/,
  variableDefault: /\$\{\w+:?[-=]/,
  hostOrPasswordFlag: /\s-[hp]\S/,
  // The value of any other option, unless it is a Python module, a variable, a small number or a file of the project.
  optionValue: /\s-(?!m )[\w.-]+(?:=|\s+)(?![-:$\s]|(?:\d{1,3}|\S+\.(?:rb|py|js|jar|ini|ya?ml))(?:\s|$))/,
};

/** Nobody could check a longer command at a glance, and the patterns would take long. */
const maxLength = 1000;

export function isSensitiveCommand(command: string): boolean {
  if (command.length > maxLength) return true;
  const rest = command.replaceAll(listenOptions, '').trim();
  if (Object.values(sensitivePatterns).some((pattern) => pattern.test(rest))) return true;
  if (knownServer.test(rest)) return false;
  const unexplained = rest.replaceAll(wordOption, '');
  return Object.values(unknownArgumentPatterns).some((pattern) => pattern.test(unexplained));
}

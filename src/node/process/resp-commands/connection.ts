import { many, type CommandContext, type RespCommand, type ConnectionSession } from './command.ts';
import { array, respBulk, error, respInteger, respMap, respNull, ok, type RespValue } from '../resp-value.ts';

/** The version of Redis whose replies these commands follow. Clients use it to decide which features to use. */
export const compatibleVersion = '7.0.0';

/** Client libraries recognize these errors by their first words, which are those of Redis. */
export const authRequired = error(
  'NOAUTH Authentication required. `replab url` prints the URL with the password.',
);
const wrongPassword = error(
  'WRONGPASS invalid username-password pair. `replab url` prints the URL with the password.',
);

export const connectionCommands: readonly RespCommand[] = [
  {
    name: 'AUTH',
    usage: 'AUTH [default] password',
    summary: 'Logs in with the password of the cluster.',
    arity: [1, 2],
    kind: 'connection',
    keys: 'none',
    beforeAuth: true,
    run: (args, context) => authenticate(args.at(-2), args.at(-1)!, context) ?? ok,
  },
  {
    name: 'PING',
    usage: 'PING [message]',
    summary: 'Answers PONG, or the message.',
    arity: [0, 1],
    kind: 'connection',
    keys: 'none',
    takesBytes: true,
    run: ([message]) =>
      message === undefined ? { kind: 'simple', text: 'PONG' } : { kind: 'bytes', latin1: message },
  },
  {
    name: 'ECHO',
    usage: 'ECHO message',
    summary: 'Answers the message.',
    arity: [1, 1],
    kind: 'connection',
    keys: 'none',
    takesBytes: true,
    // The bytes return unchanged: `redis-cli --pipe` recognizes the end of the replies by such an echo.
    run: ([message]) => ({ kind: 'bytes', latin1: message! }),
  },
  {
    name: 'HELLO',
    usage: 'HELLO [2|3 [AUTH default password] [SETNAME name]]',
    summary: 'Chooses the version of the protocol.',
    arity: [0, 6],
    kind: 'connection',
    keys: 'none',
    beforeAuth: true,
    run: runHello,
  },
  {
    name: 'SELECT',
    usage: 'SELECT 0',
    summary: 'Selects a database; only database 0 exists.',
    arity: [1, 1],
    kind: 'connection',
    keys: 'none',
    run: ([index]) => (index === '0' ? ok : error('ERR DB index is out of range')),
  },
  {
    name: 'CLIENT',
    usage: 'CLIENT ID|INFO|GETNAME|SETNAME name|SETINFO attribute value|NO-EVICT on|NO-TOUCH on',
    summary: 'Shows or changes the settings of this connection.',
    arity: [1, many],
    kind: 'connection',
    keys: 'none',
    run: ([subcommand, ...args], { session }) => runClient(subcommand!, args, session),
  },
  {
    name: 'READONLY',
    usage: 'READONLY',
    summary: 'Lets this connection read the state of this node, whatever --read-level says.',
    arity: [0, 0],
    kind: 'connection',
    keys: 'none',
    run: (_, { session }) => setLocalReads(session, true),
  },
  {
    name: 'READWRITE',
    usage: 'READWRITE',
    summary: 'Ends READONLY.',
    arity: [0, 0],
    kind: 'connection',
    keys: 'none',
    run: (_, { session }) => setLocalReads(session, false),
  },
  {
    name: 'QUIT',
    usage: 'QUIT',
    summary: 'Closes the connection.',
    arity: [0, 0],
    kind: 'connection',
    keys: 'none',
    inMulti: true,
    beforeAuth: true,
    closes: true,
    run: () => ok,
  },
];

function setLocalReads(session: ConnectionSession, isOn: boolean): RespValue {
  session.readsLocally = isOn;
  return ok;
}

/** Returns null, or an error. The only user is `default`, which an empty name stands for, as in `redis://:password@host`. */
function authenticate(
  user: string | undefined,
  password: string,
  { session, node }: CommandContext,
): RespValue | null {
  if ((user || 'default') !== 'default' || password !== node.password) return wrongPassword;
  session.isAuthenticated = true;
  return null;
}

/** Applies `AUTH user password` and `SETNAME name`, in any order. Returns null, or the first error. */
function applyHelloOptions([option, ...rest]: readonly string[], context: CommandContext): RespValue | null {
  if (option === undefined) return null;
  const name = option.toUpperCase();
  if (name === 'AUTH' && rest.length >= 2)
    return authenticate(rest[0], rest[1]!, context) ?? applyHelloOptions(rest.slice(2), context);
  if (name === 'SETNAME' && rest.length >= 1)
    return setName(context.session, rest[0]!) ?? applyHelloOptions(rest.slice(1), context);
  return error(`ERR syntax error in HELLO option '${option}'`);
}

function runHello([versionText, ...options]: readonly string[], context: CommandContext): RespValue {
  const { session, node } = context;
  if (versionText !== undefined && versionText !== '2' && versionText !== '3') {
    return error('NOPROTO unsupported protocol version');
  }
  const refusal = applyHelloOptions(options, context);
  if (refusal !== null) return refusal;
  if (!session.isAuthenticated) return authRequired;
  if (versionText !== undefined) session.version = versionText === '3' ? 3 : 2;
  return respMap([
    ['server', respBulk('replab')],
    ['version', respBulk(compatibleVersion)],
    ['proto', respInteger(session.version)],
    ['id', respInteger(session.id)],
    ['mode', respBulk('standalone')],
    ['role', respBulk(node.facts(0).role === 'master' ? 'master' : 'replica')],
    ['modules', array([])],
  ]);
}

/** Returns null, or an error if `name` is not one word: CLIENT INFO prints it among other fields in one line. */
function setName(session: ConnectionSession, name: string): RespValue | null {
  if (!/^[!-~]*$/.test(name)) {
    return error('ERR Client names cannot contain spaces, newlines or special characters.');
  }
  session.name = name;
  return null;
}

function runClient(subcommand: string, args: readonly string[], session: ConnectionSession): RespValue {
  const [first, second] = args;
  switch (`${subcommand.toUpperCase()} ${args.length}`) {
    case 'ID 0':
      return respInteger(session.id);
    case 'INFO 0':
      return respBulk(`${formatSession(session)}\n`);
    case 'GETNAME 0':
      return session.name === '' ? respNull : respBulk(session.name);
    case 'SETNAME 1':
      return setName(session, first!) ?? ok;
    case 'SETINFO 2':
      return setInfo(session, first!, second!);
    case 'NO-EVICT 1':
    case 'NO-TOUCH 1':
      return ok;
    default:
      return error(`ERR unknown subcommand or wrong number of arguments for 'client ${subcommand}'`);
  }
}

function setInfo(session: ConnectionSession, attribute: string, value: string): RespValue {
  const name = attribute.toUpperCase();
  if (!/^[!-~]*$/.test(value))
    return error(`ERR ${attribute} cannot contain spaces, newlines or special characters.`);
  if (name === 'LIB-NAME') session.libName = value;
  else if (name === 'LIB-VER') session.libVersion = value;
  else return error(`ERR Unrecognized option '${attribute}'`);
  return ok;
}

function formatSession(session: ConnectionSession): string {
  const { id, address, name, version, libName, libVersion } = session;
  return `id=${id} addr=${address} name=${name} db=0 resp=${version} lib-name=${libName} lib-ver=${libVersion}`;
}

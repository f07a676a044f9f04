/**
 * The code of the thread that runs a conflict handler. It is text, so that it works from the sources and from the bundle.
 * The handler gets a context without modules, clock or random numbers, and only text passes in and out.
 */
export const handlerScript = String.raw`
const { workerData: { source, path, port, signal, limitMs } } = require('node:worker_threads');
const vm = require('node:vm');
const context = vm.createContext(Object.create(null));
const run = (code) => vm.runInContext(code, context, { timeout: limitMs });

function answer(message) {
  port.postMessage(message);
  Atomics.store(signal, 0, 1);
  Atomics.notify(signal, 0);
}

function describe(error) {
  return error?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT' ? { isLate: true } : { error: String(error).split('\n')[0] };
}

function prepareContext() {
  const refuse = (name) => () => {
    throw new Error(name + ' would differ between nodes, so a handler cannot use it');
  };
  Math.random = refuse('Math.random()');
  Date.now = refuse('The current time');
  globalThis.Date = new Proxy(Date, {
    apply: Date.now,
    construct: (target, args) => (args.length === 0 ? Date.now() : new target(...args)),
  });
}

function callHandler() {
  try {
    const value = $handler(...JSON.parse($input));
    if (typeof value === 'string') return JSON.stringify({ value });
    const kind = value instanceof Promise ? 'a promise' : value === null ? 'null' : typeof value;
    return JSON.stringify({ error: 'the handler returned ' + kind + ', and not a string' });
  } catch (error) {
    return JSON.stringify({ error: 'the handler threw ' + String(error) });
  }
}

async function load() {
  run('(' + prepareContext + ')()');
  const code = /\.[cm]?ts$/.test(path) ? require('node:module').stripTypeScriptTypes(source) : source;
  const module = new vm.SourceTextModule(code, { context, identifier: path });
  await module.link((name) => Promise.reject('a handler cannot import ' + name));
  await module.evaluate({ timeout: 4 * limitMs });
  if (typeof module.namespace.default !== 'function') throw 'it needs "export default function (versions, key)"';
  context.$handler = module.namespace.default;
}

process.on('unhandledRejection', () => {});
load().then(() => answer({}), (error) => answer(describe(error)));
port.on('message', (input) => {
  context.$input = input;
  try {
    answer(JSON.parse(run('(' + callHandler + ')()')));
  } catch (error) {
    answer(describe(error));
  }
});
`;

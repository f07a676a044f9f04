// The script is text, so that it works from the sources and from the bundle.

/**
 * The process that runs a conflict handler. The handler gets a context without modules, clock or random numbers, and only
 * text passes in and out. All its code runs under a time limit, so the process always notices the end of its parent.
 */
export const handlerScript = String.raw`
const vm = require('node:vm');
// An error object would belong to this realm, and so let the handler change its prototypes.
const importModuleDynamically = (name) => Promise.reject('a handler cannot import ' + name);
const context = vm.createContext(Object.create(null), { microtaskMode: 'afterEvaluate', importModuleDynamically });

function prepareContext() {
  const refuse = (name) => function () {
    throw new Error(name + ' would differ between nodes, so a handler cannot use it');
  };
  Math.random = refuse('Math.random()');
  Date.now = Intl.DateTimeFormat = refuse('The current time');
  globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
    apply: Date.now,
    construct: (target, args) => (args.length === 0 ? Date.now() : new target(...args)),
  });
}

function callHandler() {
  try {
    const value = $handler(...JSON.parse($input));
    if (typeof value === 'string') return JSON.stringify({ value });
    const kind = value instanceof Promise ? 'a promise' : value == null ? value : 'a value of the type ' + typeof value;
    return JSON.stringify({ error: 'the handler returned ' + kind + '; it must return a string' });
  } catch (error) {
    return JSON.stringify({ error: 'the handler threw ' + String(error) });
  }
}

async function load({ source, path, limitMs }) {
  vm.runInContext('(' + prepareContext + ')()', context);
  const code = /\.[cm]?ts$/i.test(path) ? require('node:module').stripTypeScriptTypes(source) : source;
  const module = new vm.SourceTextModule(code, { context, identifier: path, importModuleDynamically });
  await module.link(importModuleDynamically);
  // A promise of this context settles only while code runs there.
  await Promise.race([module.evaluate({ timeout: limitMs }), new Promise(setImmediate)]);
  if (module.status === 'errored') throw module.error;
  if (typeof module.namespace.default !== 'function') throw 'it has no "export default" of a function';
  context.$handler = module.namespace.default;
  return {};
}

async function call({ input, limitMs }) {
  context.$input = input;
  return JSON.parse(vm.runInContext('(' + callHandler + ')()', context, { timeout: limitMs, importModuleDynamically }));
}

function describe(error) {
  return error?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT' ? { isLate: true } : { error: String(error).split('\n')[0] };
}

process.on('unhandledRejection', () => {});
process.on('disconnect', () => process.exit());
process.on('message', async (order) => process.send(await ('source' in order ? load : call)(order).catch(describe)));
`;

/**
 * Closes TCP ports to a thread and to all processes that it starts, without root. After `denyConnections([5432])`,
 * `psql -h db.example` fails with EACCES, because a rule of Linux's Landlock names a port and no host. The restriction cannot be
 * lifted, and the other threads of the process keep their rights.
 */
import { closeSync } from 'node:fs';
import { loadFfi } from './ffi.ts';

/** The numbers of the system calls, which are equal on all architectures that Node.js supports. */
const calls = { createRuleset: 444n, addRule: 445n, restrictSelf: 446n } as const;
/** From linux/landlock.h and linux/prctl.h. */
const createRulesetVersion = 1n;
const accessNetConnectTcp = 2n;
const ruleNetPort = 2n;
const prSetNoNewPrivs = 38n;
/** The first version of Landlock with rules for ports. */
const neededAbi = 4n;
const maxPort = 65_535;

/** A clause; null if this system can close ports. */
export function whyNoLandlock(): string | null {
  if (process.platform !== 'linux') return 'replab can close ports only on Linux';
  if (loadFfi() === undefined) return 'this Node.js does not offer node:ffi, with which replab closes ports';
  const abi = createRuleset(null, createRulesetVersion);
  return abi >= neededAbi ? null : 'this kernel lacks the Landlock of Linux 6.7, or has it switched off';
}

/** Restricts the calling thread. Call `whyNoLandlock` first. */
export function denyConnections(ports: readonly number[]): void {
  const addRule = declare('syscall', 'i64', 'i64', 'i64', 'pointer', 'i64');
  const restrictSelf = declare('syscall', 'i64', 'i64', 'i64');
  const prctl = declare('prctl', 'i64', 'i64', 'i64', 'i64', 'i64');

  // The ruleset governs no access to files, and of the network only connections.
  const ruleset = check(createRuleset(BigUint64Array.of(0n, accessNetConnectTcp), 0n));

  // Landlock has only rules that allow, so each other port needs one.
  const denied = new Set(ports);
  const rule = BigUint64Array.of(accessNetConnectTcp, 0n);
  for (let port = 0; port <= maxPort; port += 1) {
    rule[1] = BigInt(port);
    if (!denied.has(port)) check(addRule(calls.addRule, ruleset, ruleNetPort, rule, 0n));
  }

  // The kernel demands no_new_privs, under which setuid programs such as sudo gain no rights.
  check(prctl(prSetNoNewPrivs, 1n, 0n, 0n, 0n));
  check(restrictSelf(calls.restrictSelf, ruleset, 0n));
  closeSync(Number(ruleset));
}

function createRuleset(attributes: BigUint64Array | null, flags: bigint): bigint {
  const call = declare('syscall', 'i64', 'pointer', 'i64', 'i64');
  return call(calls.createRuleset, attributes, BigInt(attributes?.byteLength ?? 0), flags);
}

type CFunction = (...values: readonly (bigint | BigUint64Array | null)[]) => bigint;

/** A function of the C library. `syscall` is variadic, so each call needs a declaration of its own. */
function declare(name: string, ...types: readonly ('i64' | 'pointer')[]): CFunction {
  const { functions } = loadFfi()!.dlopen(null, { [name]: { arguments: types, return: 'i64' } });
  return functions[name] as CFunction;
}

/** `prctl` returns only 32 bits. */
function check(result: bigint): bigint {
  if (BigInt.asIntN(32, result) < 0n) throw new Error('the kernel has refused a Landlock ruleset');
  return result;
}

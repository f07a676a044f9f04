import * as v from 'valibot';
import {
  copyNamePattern,
  diskActions,
  nodeActions,
  promotionWays,
  type Method,
  type Methods,
} from './message.ts';
import { longestForMs } from '../../lib/duration.ts';
import {
  findWrongField,
  jsonCount,
  jsonInteger,
  jsonObject,
  jsonRecord,
  type FieldSchemas,
} from './json-schemas.ts';

/**
 * Whether the parameters from a socket match the type of the method. The content of a fault is checked later, by the
 * parser of faults.
 */
export function isParamsOf(method: Method, params: object): boolean {
  return findWrongField(shapes[method], params) === null;
}

const texts = v.array(v.string());
const textOrNull = v.nullable(v.string());
const optionalFlag = v.optional(v.boolean());
const forMs = v.optional(v.pipe(jsonInteger, v.minValue(1), v.maxValue(longestForMs)));
/** Checks only the workload. The process of the load uses the other fields. */
const plan = v.object({ workload: v.string() });
const figure = v.nullable(v.union([v.string(), v.number(), v.boolean()]));

const shapes: { readonly [M in Method]: FieldSchemas<Methods[M]['params']> } = {
  hello: {},
  ready: {},
  snapshot: { fresh: v.boolean(), skipsDigests: v.optional(v.boolean()) },
  watch: { everyMs: jsonInteger },
  events: { after: jsonInteger, follow: v.boolean() },
  fault: { fault: v.object({ kind: v.string() }), add: optionalFlag, isStanding: optionalFlag, forMs },
  heal: { ids: v.nullable(texts) },
  node: { action: v.picklist(nodeActions), nodes: texts, process: optionalFlag, wipe: optionalFlag, forMs },
  'node-add': { region: textOrNull, bandwidth: textOrNull },
  'node-keys': { node: v.string() },
  repair: { nodes: texts },
  skip: { node: v.string() },
  'node-rm': { node: v.string(), force: optionalFlag },
  disk: {
    action: v.picklist(diskActions),
    node: v.string(),
    name: v.pipe(v.string(), v.regex(copyNamePattern)),
  },
  baseline: { keepsRows: optionalFlag },
  reset: { empty: optionalFlag, usesRows: optionalFlag },
  promote: {
    node: textOrNull,
    shard: v.optional(jsonCount),
    force: v.boolean(),
    way: v.optional(v.picklist(promotionWays)),
    killsOld: optionalFlag,
  },
  set: { settings: jsonRecord(v.string()), expected: v.optional(jsonObject) },
  address: { behaviour: v.string(), of: v.optional(v.literal('replicas')) },
  load: { plan, pid: jsonInteger },
  'load-end': { id: v.string(), figures: jsonRecord(figure) },
  'load-start': { plan, withinMs: jsonInteger },
  'load-stop': { id: textOrNull },
  drops: {},
  sentinels: {},
  gate: {
    rule: v.nullable(
      v.object({
        nodes: texts,
        pids: v.object({ drill: jsonCount, server: jsonCount }),
        holds: v.nullable(
          v.union([
            v.object({ kind: v.string(), nth: jsonCount }),
            v.object({ nth: jsonCount, except: texts }),
            v.picklist(['old', 'all', 'unacknowledged']),
          ]),
        ),
        dropsPackets: v.optional(v.boolean()),
      }),
    ),
  },
  'end-digests': {},
  'gate-view': {},
  trace: { isOn: v.boolean() },
  'trace-next': {},
  'trace-view': {},
  'reads-start': { allow: v.array(v.string()) },
  'reads-stop': {},
  loads: {},
  down: { keep: v.boolean() },
};

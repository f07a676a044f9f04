import { unreachable } from '../../../lib/assert.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import type { Result, Version } from '../../../replication/requests/request.ts';
import { array, ok, respBulk, respInteger, respNull, type RespValue } from '../resp-value.ts';

/** The RESP reply for a replica's result: the count 2 becomes `:2`, and a result of SQL becomes a bulk string of JSON. */
export function replyOf(result: Result): RespValue {
  switch (result.kind) {
    case 'value':
      return respBulk(result.value);
    case 'values':
    case 'siblings':
      return array(result.values.map(respBulk));
    case 'count':
      return respInteger(result.count);
    case 'integer':
      return respInteger(result.value);
    case 'written':
      return ok;
    // [1 if it has written, the value afterwards or null]
    case 'cas':
      return array([respInteger(result.swapped ? 1 : 0), respBulk(result.value)]);
    case 'page':
      return pageReply(result.more, result.pairs);
    // The first page ends with `floors`, if there are any: for each partition, the joined clock of its collected tombstones.
    case 'version-page':
      return pageReply(
        result.more,
        result.rows,
        result.floors === undefined ? [] : [JSON.stringify(result.floors)],
      );
    case 'sql':
    case 'tables':
      return respBulk(JSON.stringify(result));
    case 'hints':
      return respBulk(JSON.stringify(result.hints));
    case 'replicas':
      return array(
        result.replicas.map(({ node, versions }) => array([respBulk(node), versionsReply(versions)])),
      );
    default:
      return unreachable(result);
  }
}

/** [1 if there are more, key, value, key, value, …, and then `last`] */
function pageReply(
  more: boolean,
  rows: readonly (readonly [string, string])[],
  last: readonly string[] = [],
): RespValue {
  return array([respInteger(more ? 1 : 0), ...[...rows.flat(), ...last].map(respBulk)]);
}

/** [position, value or null, …]; null for a replica that did not respond. */
function versionsReply(versions: readonly Version[] | null): RespValue {
  if (versions === null) return respNull;
  return array(versions.flatMap(({ at, value }) => [respBulk(formatPosition(at)), respBulk(value)]));
}

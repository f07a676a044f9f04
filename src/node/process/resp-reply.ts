import type { TextEncoding } from '../../wire/resp/feed.ts';
import { RespReplyParser } from '../../wire/resp/reply-parser.ts';
import { ByteFeed } from './byte-feed.ts';

/** Reads the replies in the chunks of a socket or a file. */
export class RespReplyDecoder extends RespReplyParser {
  constructor(encoding: TextEncoding = 'utf8') {
    super(new ByteFeed(), encoding);
  }
}

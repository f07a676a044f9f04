/** What reports and the playground share: each is one HTML file with its script and style inside. */
import { createHash } from 'node:crypto';
import { tag, type Markup } from './markup.ts';

/** The content security policy that allows only this script and this style, and no request. */
export function writePolicy(script: string, style: string): Markup {
  const policy = [
    "default-src 'none'",
    `script-src ${hashSource(script)}`,
    `style-src ${hashSource(style)}`,
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
  ];
  return tag('meta', { 'http-equiv': 'Content-Security-Policy', content: policy.join('; ') });
}

function hashSource(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
}

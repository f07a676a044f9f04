/** What reports and the playground share: each is one HTML file with its script and style inside. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { tag, type Markup } from './markup.ts';

/** A browser cannot run the source, so these files come from dist/ even if replab runs from its source. */
export function readBuilt(name: string): Promise<string> {
  const folder = import.meta.url.endsWith('.ts') ? '../../../dist' : '.';
  return readFile(new URL(`${folder}/${name}`, import.meta.url), 'utf8');
}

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

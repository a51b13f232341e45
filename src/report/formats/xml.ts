import { escapeForOutput } from '../escape.ts';

/** Escapes text for XML and HTML elements and attributes. Characters that XML forbids outright get JSON escapes. */
export function xmlText(text: string): string {
  return escapeForOutput(text)
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}

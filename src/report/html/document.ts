import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { xmlText } from '../formats/xml.ts';

/** The compiled scripts and styles of `src/report/browser`. */
const BUILT = new URL('../browser/', import.meta.url);

/** A page of Momus: `main` shows runs, `served` the store. */
export interface Document {
  readonly name: 'main' | 'served';
  readonly title: string;
  /** Markup. What others have written stands in it escaped. */
  readonly body: string;
}

/**
 * A page that needs nothing but itself, and may do nothing but show what it holds: it runs only our own script, known by its hash, and may
 * make no request; a served page may make requests to its own server.
 */
export function document({ name, title, body }: Document): string {
  const [script, style] = ['js', 'css'].map((type) =>
    readFileSync(new URL(`${name}.${type}`, BUILT), 'utf8'),
  );
  const policy = [
    "default-src 'none'",
    `script-src ${hashOf(script!)}`,
    `style-src ${hashOf(style!)}`,
    ...(name === 'served' ? ["connect-src 'self'"] : []),
    "base-uri 'none'",
    "form-action 'none'",
  ];
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="${policy.join('; ')}">
<title>${xmlText(title)} - Momus</title>
<style>${style}</style>
<body>
${body}
<script type="module">${script}</script>
`;
}

function hashOf(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
}

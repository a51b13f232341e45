import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { xmlText } from '../formats/xml.ts';

/** The directory with the compiled scripts and styles of `src/report/browser`. */
const BUNDLE_DIRECTORY = new URL('../browser/', import.meta.url);

/** An HTML page of Momus. The `main` page shows runs, the `trial` page shows findings of `--interleave`, the `served` page lists the store for `momus serve`, and the `coverage` page shows a server's code. */
export interface Document {
  readonly name: 'main' | 'trial' | 'served' | 'coverage';
  readonly title: string;
  /** Markup, in which untrusted text is already escaped. */
  readonly body: string;
}

/**
 * Builds a self-contained page. Its content security policy allows only our own script and style, identified by hash,
 * and no network requests, except that a served page may call its own server.
 */
export function document({ name, title, body }: Document): string {
  const [script, style] = ['js', 'css'].map((type) =>
    readFileSync(new URL(`${name}.${type}`, BUNDLE_DIRECTORY), 'utf8'),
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

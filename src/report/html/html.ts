import { document } from './document.ts';
import { markup } from './markup.ts';

/**
 * Builds the HTML page for one packed run, or for two runs that are shown one above the other. `back` is the relative URL of the
 * page that its header links to.
 */
export function html(title: string, runs: readonly Buffer[], back?: string): string {
  const packed = runs.map(
    (run) => `<script type="application/octet-stream" class="packed">${run.toString('base64')}</script>`,
  );
  const loading = markup`<div id="page"${back !== undefined && markup` data-back="${back}"`}><p class="loading">Unpacking the run ...</p></div>`;
  return document({ name: 'main', title, body: [loading.text, ...packed].join('\n') });
}

/** Extracts the packed runs from a page, ignoring everything else in it. */
export function runsIn(page: string): Buffer[] {
  return [...page.matchAll(/ class="packed">([A-Za-z0-9+/=]*)</g)].map(([, run]) =>
    Buffer.from(run!, 'base64'),
  );
}

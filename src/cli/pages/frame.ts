import type { Validity } from '../../../checkers/checker.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';
import { document } from '../../report/html/document.ts';
import { type Markup, markup, type Part } from '../../report/html/markup.ts';
import { formatCoarseDuration } from '../reports/campaign-progress.ts';
import { MARKS } from '../reports/campaign-verdict.ts';
import type { Links } from './links.ts';

/** Where a page is shown. */
export interface Site {
  /** The directory of the store. */
  readonly store: string;
  readonly links: Links;
}

interface Frame {
  readonly title: string;
  /** The script and style sheet. */
  readonly name?: 'served' | 'coverage';
  /** Whether the browser polls a server for updates. */
  readonly live?: boolean;
}

/** Wraps content in the layout that all pages share. */
export function frame(
  { store, links }: Site,
  { title, name = 'served', live = false }: Frame,
  ...content: readonly Part[]
): string {
  const body = markup`<header>
<a class="brand" href="${links.home}">Momus</a>
<span class="title">${store}</span>
<span class="stretch"></span>
<span class="soft" id="gone" hidden>momus serve has stopped</span>
</header>
<main${live && links.isServed && markup` data-live`}>
${content}
</main>`;
  return document({ name, title, body: body.text });
}

/** The CSS class that colours a verdict. */
export const COLOURS: Readonly<Record<`${Validity}`, string>> = {
  true: 'right',
  false: 'accent',
  unknown: 'doubt',
};

/** Renders the mark for a verdict: `✓`, `✗` or `?`. */
export function mark(valid: Validity): Markup {
  return markup`<b class="${COLOURS[`${valid}`]}">${MARKS[`${valid}`]}</b>`;
}

/** Renders a link, or only its text if there is no URL. */
export function link(url: string | undefined, text: Part): Part {
  return url === undefined ? text : markup`<a href="${url}">${text}</a>`;
}

/** Renders a section, unless it has no content. */
export function section(title: string, ...content: readonly Part[]): Part {
  const body = markup`${content}`;
  return body.text !== '' && markup`<section><h2>${title}</h2>${body}</section>`;
}

/** Renders a table that scrolls by itself in a narrow window. */
export function table(className: string, head: readonly string[], rows: readonly (readonly Part[])[]): Part {
  const cells = (row: readonly Part[]) => markup`<tr>${row.map((cell) => markup`<td>${cell}</td>`)}</tr>`;
  return (
    rows.length > 0 &&
    markup`<div class="wide"><table class="${className}">
<thead><tr>${head.map((name) => markup`<th>${name}</th>`)}</tr></thead><tbody>${rows.map(cells)}</tbody></table></div>`
  );
}

/** Renders labelled facts. Those without a value are left out. */
export function facts(rows: readonly (readonly [name: string, value: Part])[]): Markup {
  return markup`<dl>${rows.map(([name, value]) => value !== undefined && markup`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;
}

/** Renders a shell command with a button that copies it to the clipboard. */
export function command(label: string, line: string | undefined): Part {
  return (
    line !== undefined &&
    markup`<div class="command"><span class="soft">${label}</span>
<button type="button" title="Copy"><code>${line}</code><b>copy</b></button></div>`
  );
}

/** Formats a past time, such as `2 min ago`. */
export function ago(time: number): string {
  const [count, unit] = formatCoarseDuration(Math.max(0, Date.now() - time) * MILLISECOND).split(' ');
  return `${count} ${unit} ago`;
}

/** Formats a time for a page that may be read anywhere, and much later: `2027-01-08 02:00 UTC`. */
export function dateOf(time: number): string {
  return `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

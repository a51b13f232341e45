import { MILLISECOND } from '../../../core/world/nanos.ts';
import { document } from '../../../report/html/document.ts';
import { spokenTime } from '../../reports/campaign-progress.ts';
import { type Markup, markup, type Part } from '../markup.ts';

/** The frame around every page of the store. `live`: the browser fetches it again and again. */
export function frame(
  { title, store, live = false }: { readonly title: string; readonly store: string; readonly live?: boolean },
  ...content: readonly Part[]
): string {
  const body = markup`<header>
<a class="brand" href="/">Momus</a>
<span class="title">${store}</span>
<span class="stretch"></span>
<span class="soft" id="gone" hidden>momus serve has ended</span>
</header>
<main${live && markup` data-live`}>
${content}
</main>`;
  return document({ name: 'served', title, body: body.text });
}

const MARKS = { true: ['right', '✓'], false: ['accent', '✗'], unknown: ['soft', '?'] } as const;

/** `✓`, `✗` or `?`, as everywhere. */
export function mark(valid: boolean | 'unknown'): Markup {
  const [look, sign] = MARKS[`${valid}`];
  return markup`<b class="${look}">${sign}</b>`;
}

/** A line for the terminal, and the button that puts it on the clipboard. */
export function command(does: string, line: string | undefined): Part {
  return (
    line !== undefined &&
    markup`<div class="command"><span class="soft">${does}</span>
<button type="button" title="Copy"><code>${line}</code><b>copy</b></button></div>`
  );
}

/** `2 min ago`. */
export function ago(time: number): string {
  const [count, unit] = spokenTime(Math.max(0, Date.now() - time) * MILLISECOND).split(' ');
  return `${count} ${unit} ago`;
}

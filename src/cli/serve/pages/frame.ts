import { MILLISECOND } from '../../../core/world/nanos.ts';
import { document } from '../../../report/html/document.ts';
import { type Markup, markup, type Part } from '../../../report/html/markup.ts';
import { formatCoarseDuration } from '../../reports/campaign-progress.ts';

interface Frame {
  readonly title: string;
  readonly store: string;
  /** The relative URL of the overview. All links are relative, so that they keep the server's token. */
  readonly root: string;
  /** Whether the browser polls for updates. */
  readonly live?: boolean;
}

/** Wraps content in the layout that all pages share. */
export function frame({ title, store, root, live = false }: Frame, ...content: readonly Part[]): string {
  const body = markup`<header>
<a class="brand" href="${root}">Momus</a>
<span class="title">${store}</span>
<span class="stretch"></span>
<span class="soft" id="gone" hidden>momus serve has stopped</span>
</header>
<main${live && markup` data-live`}>
${content}
</main>`;
  return document({ name: 'served', title, body: body.text });
}

const MARKS = { true: ['right', '✓'], false: ['accent', '✗'], unknown: ['soft', '?'] } as const;

/** Renders the mark for a verdict: `✓`, `✗` or `?`. */
export function mark(valid: boolean | 'unknown'): Markup {
  const [className, sign] = MARKS[`${valid}`];
  return markup`<b class="${className}">${sign}</b>`;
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

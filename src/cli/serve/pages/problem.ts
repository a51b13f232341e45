import { markup } from '../../../report/html/markup.ts';
import { frame } from './frame.ts';

/** Renders an error page. `root` is the relative URL of the overview. */
export function problemPage(store: string, root: string, title: string, message: string): string {
  return frame(
    { title, store, root },
    markup`<h1>${title}</h1><p class="message">${message}</p><p><a href="${root}">All stored runs</a></p>`,
  );
}

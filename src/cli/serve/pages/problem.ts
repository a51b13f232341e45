import { markup } from '../../../report/html/markup.ts';
import { frame } from './frame.ts';

/** Renders an error page. */
export function problemPage(store: string, title: string, message: string): string {
  return frame(
    { title, store },
    markup`<h1>${title}</h1><p class="message">${message}</p><p><a href="/">All stored runs</a></p>`,
  );
}

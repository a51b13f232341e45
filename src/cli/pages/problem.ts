import { markup } from '../../report/html/markup.ts';
import { frame, type Site } from './frame.ts';

/** Renders an error page. */
export function problemPage(site: Site, title: string, message: string): string {
  return frame(
    site,
    { title },
    markup`<h1>${title}</h1><p class="message">${message}</p><p><a href="${site.links.home}">All campaigns and runs</a></p>`,
  );
}

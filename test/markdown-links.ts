import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** A reference to a file of the repository or the package, perhaps to a heading in it. */
export interface Link {
  /** The file in which it stands, from the root. */
  readonly from: string;
  /** As in `docs/cli.md#momus-replay`, from the root. */
  readonly to: string;
}

/** A page without its code, in which brackets and number signs mean something else. */
function proseOf(root: string, page: string): string {
  return readFileSync(join(root, page), 'utf8')
    .replace(/^```.*?^```$/gms, '')
    .replace(/`[^`\n]*`/g, (code) => code.replace(/[[\]()]/g, ''));
}

export function linksOn(root: string, page: string): Link[] {
  return [...proseOf(root, page).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, target]) => target!)
    .filter((target) => !/^[a-z]+:/.test(target))
    .map((target) => {
      const to = target.startsWith('#') ? `${page}${target}` : join(dirname(page), target);
      return { from: page, to };
    });
}

/** The paths in a page's inline code, as in `bench/README.md#clusters`. Patterns and commands are left out. */
export function pathsOn(root: string, page: string): string[] {
  return [...proseOf(root, page).matchAll(/`([^`\n]*)`/g)]
    .map(([, code]) => code!)
    .filter((code) => /^\w[\w-]*[./][\w./#-]*$/.test(code));
}

/** The anchors that GitHub gives to the headings of a page. */
function anchorsOf(root: string, page: string): Set<string> {
  const anchors = new Set<string>();
  for (const [, heading] of proseOf(root, page).matchAll(/^#+ (.+)$/gm)) {
    const name = heading!
      .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-');
    let anchor = name;
    for (let again = 1; anchors.has(anchor); again++) anchor = `${name}-${again}`;
    anchors.add(anchor);
  }
  return anchors;
}

export function isBroken(root: string, { to }: Link): boolean {
  const [file = '', heading] = to.split('#');
  if (!existsSync(join(root, file))) return true;
  return heading !== undefined && !anchorsOf(root, file).has(heading);
}

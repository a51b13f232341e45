// The tree and the source view of the coverage page. Both are built on demand, because a server may have 200,000 functions.
import type { PageFile, PageFunction } from './format/coverage.ts';
import { bytesOf } from './run/unpack.ts';
import { followSystemTheme } from './theme.ts';

type Child = Node | string;
type Share = Pick<PageFunction, 'covered' | 'size'>;

/** A search lists this many functions. */
const MAX_MATCHES = 200;

followSystemTheme();
const [tree, viewer] = ['#tree', '#source'].map((id) => document.querySelector<HTMLElement>(id)!);
const search = document.querySelector('input')!;
const stream = new Blob([bytesOf(tree!.dataset.files!)])
  .stream()
  .pipeThrough(new DecompressionStream('gzip'));
const files: readonly PageFile[] = await new Response(stream).json();

showTree();
showSource();
search.addEventListener('input', showTree);
addEventListener('hashchange', showSource);

function showTree(): void {
  const text = search.value.trim().toLowerCase();
  tree!.replaceChildren(
    ...(text === '' ? [...part('Server', false), ...part('Libraries', true)] : matchesOf(text)),
  );
}

function matchesOf(text: string): Child[] {
  const has = (name: string) => name.toLowerCase().includes(text);
  const matches = files.flatMap((file) =>
    file.functions.filter(({ name }) => has(name) || has(file.path)).map((one) => [file, one] as const),
  );
  const shown = matches.slice(0, MAX_MATCHES).map(([file, one]) => functionRow(file, one));
  return [element('p', 'soft', `${shown.length} of ${matches.length} matches`), ...shown];
}

function part(title: string, isLibrary: boolean): Child[] {
  const members = files.filter((file) => file.isLibrary === isLibrary);
  const packages = Map.groupBy(members, (file) => file.package || file.path);
  const branches = [...packages.keys()].sort().map((name) => {
    const inPackage = packages.get(name)!.sort((a, b) => a.path.localeCompare(b.path));
    return branch(name, inPackage, () =>
      inPackage.map((file) =>
        branch(file.path.split('/').at(-1)!, [file], () =>
          file.functions.map((one) => functionRow(file, one)),
        ),
      ),
    );
  });
  return members.length === 0 ? [] : [element('h3', '', title), ...branches];
}

function branch(name: string, members: readonly PageFile[], children: () => Child[]): HTMLElement {
  const shares = members.flatMap(({ hit, missed, functions }): readonly Share[] =>
    hit.length + missed.length > 0 ? [{ covered: hit.length, size: hit.length + missed.length }] : functions,
  );
  const sum = (field: keyof Share) => shares.reduce((total, share) => total + share[field], 0);
  const details = element(
    'details',
    '',
    row('summary', name, { covered: sum('covered'), size: sum('size') }),
  );
  const fill = () => {
    for (const child of children()) details.append(child);
  };
  details.addEventListener('toggle', fill, { once: true });
  return details;
}

function functionRow(file: PageFile, one: PageFunction): HTMLElement {
  const link = element('a', one.hasRun ? '' : 'accent', one.name);
  link.setAttribute('href', `#${encodeURIComponent(`${file.path}:${one.line}:${one.name}`)}`);
  return row('div', link, one);
}

function row(tag: string, name: Child, { covered, size }: Share): HTMLElement {
  const bar = Object.assign(document.createElement('progress'), { max: size, value: covered });
  const counts = `${covered.toLocaleString('en')} / ${size.toLocaleString('en')}`;
  const cells = [
    element('span', 'soft', counts),
    bar,
    element('span', '', `${Math.floor((100 * covered) / size)}%`),
  ];
  return element(tag, 'row', element('span', 'stretch', name), ...cells);
}

/** Shows the function that the URL's fragment names, within its file. */
function showSource(): void {
  const wanted = decodeURIComponent(location.hash.slice(1));
  const named = (file: PageFile) =>
    file.functions.find((one) => wanted === `${file.path}:${one.line}:${one.name}`);
  const file = files.find((each) => wanted.startsWith(each.path) && named(each));
  if (file === undefined) return;
  const chosen = named(file)!;
  const [hit, missed] = [new Set(file.hit), new Set(file.missed)];
  const starts = Map.groupBy(file.functions, ({ line }) => line);
  const heading = (one: PageFunction) => {
    const run = one.run === undefined ? 'ran' : `ran in ${one.run}`;
    const className = one === chosen ? 'function chosen' : 'function';
    return element('p', className, element('b', '', one.name), ` ${one.hasRun ? run : 'never ran'}`);
  };
  const numbers = file.source?.map((_, i) => i + 1) ?? [...new Set([...starts.keys(), ...hit, ...missed])];
  const lines = element('div', 'lines');
  for (const line of numbers.sort((a, b) => a - b)) {
    for (const one of starts.get(line) ?? []) lines.append(heading(one));
    if (line === 0) continue;
    const state = hit.has(line) ? 'hit' : missed.has(line) ? 'missed' : '';
    const code = element('div', state, file.source?.[line - 1] ?? '');
    code.dataset.line = `${line}${missed.has(line) ? ' ✗' : '  '}`;
    lines.append(code);
  }
  const note = file.source === undefined ? ' (the page has no source of this file)' : '';
  viewer!.replaceChildren(element('h3', '', file.path, element('span', 'soft', note)), lines);
  lines.querySelector('.chosen')?.scrollIntoView();
}

/** Strings become text nodes, so names and sources need no escaping. */
function element(tag: string, className: string, ...children: readonly Child[]): HTMLElement {
  const created = Object.assign(document.createElement(tag), { className });
  created.append(...children);
  return created;
}

import { writeFileSync } from 'node:fs';
import { type Export, entryPoints, exportsOf } from './api-exports.ts';
import { tableOf } from './table-places.ts';

/** `npm run docs -- api`: writes docs/api.md from the doc comments in the built declaration files. */

const PAGE = 'docs/api.md';

/** The purpose of each entry point, in the order of the page. */
const PURPOSES: Readonly<Record<string, string>> = {
  'momus/test': 'Function tests: hosts, faults, recorded operations and invariants',
  'momus/checkers': 'Checkers and consistency models',
  momus: 'Generators, the types for your own systems and workloads, and running a spec from code',
  'momus/servers': 'Clients for common protocols, and everything that the built-in servers use',
  'momus/cluster': 'A built-in algorithm on the hosts of a function test',
  'momus/compose': 'A Docker Compose file as a system under test',
  'momus/histories': 'Reading, writing and building histories',
  'momus/nemeses': 'The built-in nemeses, and helpers for writing your own',
  'momus/vitest': 'Simulations as vitest tests, and matchers for histories',
  'momus/workloads': 'The built-in workloads',
};

/** The subsections of an entry point. An export is in the first one that accepts it. */
const GROUPS: readonly (readonly [title: string, accepts: (one: Export) => boolean])[] = [
  ['Generators', ({ file }) => file.includes('/generator/')],
  ['Functions and values', ({ isValue }) => isValue],
  ['Types', () => true],
];

const exported = exportsOf(entryPoints('.'));
const undescribed = [...exported.keys()].filter((name) => PURPOSES[name] === undefined);
if (undescribed.length > 0) throw new Error(`add ${undescribed.join(', ')} to PURPOSES`);

/** The link to the entry of each declaration that is already on the page. */
const links = new Map<string, string>();
/** The unexported declarations that are already on the page. */
const printedLocals = new Set<string>();
/** How many entries have each anchor so far. */
const anchors = new Map<string, number>();

const contents = Object.entries(PURPOSES).map(([name, purpose]) => [
  `[\`${name}\`](#${name.replace('/', '')})`,
  purpose,
]);
const page = [
  '# API reference',
  'Every export of the package, generated from the doc comments by `npm run docs -- api`. If you know Jepsen, start with the [generators](#generators). A value of type `Nanos` is a number of nanoseconds.',
  tableOf([['entry point', 'purpose'], ...contents]).trimEnd(),
  ...Object.keys(PURPOSES).flatMap((name) => sectionOf(name, exported.get(name)!)),
];
writeFileSync(PAGE, `${page.join('\n\n')}\n`);

function sectionOf(entryPoint: string, exports: readonly Export[]): string[] {
  const sorted = exports.toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
  // `momus/test` also exports the members of `TestTools` as functions, which are documented there.
  const tools = exports.find(({ name }) => name === 'TestTools')?.members;
  const groups = GROUPS.flatMap((group) => {
    const members = sorted.filter((one) => GROUPS.find(([, accepts]) => accepts(one)) === group);
    const entries = members.flatMap((one) => entryOf(one, entryPoint, tools?.get(one.name) || one.comment));
    return members.length === 0
      ? []
      : [`### ${group[0]}`, members.map(({ name }) => `\`${name}\``).join(', '), ...entries];
  });
  return [`## ${entryPoint}`, `${PURPOSES[entryPoint]}.`, ...groups];
}

/** An export of several entry points is printed under the first, and linked from the others. */
function entryOf({ name, declaration, locals, file }: Export, entryPoint: string, comment: string): string[] {
  const heading = `#### \`${name}\``;
  const anchor = nextAnchor(name);
  const key = `${file} ${name}`;
  if (links.has(key)) return [heading, `See ${links.get(key)}.`];
  links.set(key, `[\`${name}\` in \`${entryPoint}\`](#${anchor})`);
  const newLocals = locals.filter((local) => !printedLocals.has(local));
  for (const local of newLocals) printedLocals.add(local);
  // The entries of the exported tools already have these comments.
  const shown = name === 'TestTools' ? declaration.replace(/^ *\/\*\*[\s\S]*?\*\/\n/gm, '') : declaration;
  const code = [shown, ...newLocals]
    .join('\n')
    .replace(/^ *private .*\n/gm, '')
    .replace(/^( {4})+/gm, (indent) => indent.slice(indent.length / 2));
  return [heading, ...(comment === '' ? [] : [asMarkdown(comment)]), `\`\`\`ts\n${code}\n\`\`\``];
}

/** GitHub numbers the anchors of headings that repeat, ignoring case. */
function nextAnchor(name: string): string {
  const anchor = name.toLowerCase();
  const earlier = anchors.get(anchor) ?? 0;
  anchors.set(anchor, earlier + 1);
  return earlier === 0 ? anchor : `${anchor}-${earlier}`;
}

/** Escapes `<` outside code spans, where Markdown would take it for HTML. */
function asMarkdown(comment: string): string {
  return comment.replace(/`[^`]*`|</g, (found) => (found === '<' ? '&lt;' : found));
}

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT, type SourceFile, sourceFiles } from './source-files.ts';

const PARTS = ['src', 'checkers', 'histories', 'nemeses', 'workloads'];
const SOURCES = sourceFiles(...PARTS);
const ALL = [...SOURCES, ...sourceFiles('bench', 'catalogue', 'test', 'scripts')];

/** Whom each part may import; `types` are parts of which it may know the types alone. */
const MAY_IMPORT: Readonly<
  Record<string, { readonly all?: readonly string[]; readonly types?: readonly string[] }>
> = {
  histories: {},
  checkers: { all: ['src/faults', 'histories'] },
  'src/faults': {},
  'src/world': { all: ['src/faults', 'histories'] },
  'src/generator': { all: ['src/world', 'histories'], types: ['src/faults'] },
  'src/life': { all: ['src/world'] },
  'src/sim': { all: ['src/world', 'src/faults', 'histories'] },
  'src/programs': {
    all: ['src/servers', 'src/sim', 'src/world', 'src/faults', 'histories'],
  },
  'src/servers': { all: ['src/world'], types: ['src/faults'] },
  'src/maelstrom': { all: ['src/world', 'histories'], types: ['src/faults'] },
  'src/stdio': { all: ['src/servers', 'src/life', 'src/world', 'src/faults'] },
  'src/linux': { all: ['src/servers', 'src/life', 'src/world', 'src/faults', 'histories'] },
  'src/remote': { all: ['src/servers', 'src/life', 'src/world', 'src/faults'] },
  'src/compose': { all: ['src/linux', 'src/servers', 'src/life', 'src/spec', 'src/world'] },
  'src/container': { all: ['src/compose', 'src/servers', 'src/store', 'src/world', 'src/version.ts'] },
  'src/virtual': {
    all: [
      'src/programs',
      'src/servers',
      'src/linux',
      'src/stdio',
      'src/sim',
      'src/life',
      'src/world',
      'src/faults',
    ],
  },
  nemeses: { all: ['src/world', 'src/faults', 'src/generator', 'histories', 'checkers'] },
  workloads: { all: ['src/world', 'src/faults', 'src/generator', 'histories', 'checkers'] },
  'src/controller': { all: ['src/world', 'src/faults', 'src/generator', 'histories', 'checkers'] },
  'src/systems': {
    all: ['src/maelstrom', 'src/world', 'src/systems/linux'],
    types: ['src/faults', 'histories'],
  },
  'src/systems/linux': { all: ['src/servers', 'src/world'], types: ['src/faults', 'histories'] },
  'src/spec': {
    all: ['src/world', 'src/faults', 'histories'],
    types: ['nemeses', 'workloads', 'checkers'],
  },
  'src/store': { all: ['src/spec', 'src/world', 'histories', 'src/version.ts'], types: ['checkers'] },
  'src/page': { all: ['src/faults'] },
  'src/report': {
    // Of the page it writes the format that both know.
    all: ['src/page', 'src/spec', 'src/world', 'src/faults', 'histories', 'checkers'],
    types: ['src/run', 'src/campaign'],
  },
  'src/serve': {
    all: [
      ...['src/campaign', 'src/run', 'src/store', 'src/report', 'src/page', 'src/spec', 'src/world'],
      ...['checkers', 'histories'],
    ],
  },
  'src/vitest': {
    all: [
      ...['src/run', 'src/linux', 'src/report', 'src/sim', 'src/spec', 'src/world'],
      ...['checkers', 'histories'],
    ],
  },
  'src/function-test': {
    all: [
      ...[
        'src/programs',
        'src/sim',
        'src/life',
        'src/world',
        'src/faults',
        'src/generator',
        'src/controller',
      ],
      ...['src/spec', 'src/report', 'nemeses', 'checkers', 'histories', 'src/function-test/runners'],
      ...['src/virtual', 'src/servers', 'src/linux', 'src/remote', 'src/compose'],
    ],
  },
  // What test runners run is on top of all.
  'src/function-test/runners': {
    all: [
      'src/function-test',
      'src/run',
      'src/report',
      'src/spec',
      'src/virtual',
      'src/linux',
      'src/world',
      'checkers',
      'histories',
    ],
  },
  'src/campaign': {
    all: [
      ...['src/run', 'src/linux', 'src/spec', 'src/store', 'src/report', 'src/world', 'src/version.ts'],
      ...['checkers', 'histories'],
    ],
  },
  'src/run': {
    all: [
      ...['src/function-test', 'src/programs', 'src/virtual', 'src/life'],
      ...['src/faults', 'src/world', 'src/generator', 'src/controller', 'src/sim', 'src/linux', 'src/stdio'],
      'src/remote',
      ...['src/systems', 'src/spec', 'src/store', 'src/report', 'src/version.ts'],
      ...['nemeses', 'workloads', 'checkers', 'histories'],
    ],
  },
};

/** Parts whose work must follow from the seed alone. */
const DETERMINISTIC = [
  ...['histories', 'checkers', 'nemeses', 'workloads'],
  ...['src/faults', 'src/world', 'src/generator', 'src/sim', 'src/controller', 'src/systems', 'src/spec'],
];

/** Calls that such a part must not make, and what to use in their place. */
const BANNED: readonly (readonly [call: RegExp, instead: string])[] = [
  [/\bDate\.now\b|\bnew Date\(\)/, 'context.wallClock() or world.now()'],
  [/\bperformance\.now\b|\bprocess\.hrtime\b/, 'context.monotonic() or world.now()'],
  [/\bMath\.random\b|\brandomUUID\b|\bgetRandomValues\b|\brandomBytes\b/, 'a RandomStream'],
  [/\b(setTimeout|setInterval|setImmediate)\b/, 'context.setTimer() or world.after()'],
  [
    /\bMath\.(log|log2|log10|log1p|exp|expm1|pow|sin|cos|tan|cbrt|hypot)\b/,
    'src/faults/latency.ts: bits that no engine changes',
  ],
];

/** Files that must know what the others must not. */
const EXEMPT: Readonly<Record<string, string>> = {
  'src/sim/guard/clocks.ts': 'takes the real clocks away, so it names them',
  'src/sim/guard/timers.ts': 'takes the real timers away',
  'src/sim/guard/guard-thread.ts': 'takes real chance away',
  'src/sim/guard/seeded-crypto.ts': 'puts chance from the seed in the place of the real one',
  'src/sim/guard/thread-state.ts': 'lets the event loop of the host turn between two simulated events',
};

/** How a doc comment must not begin. */
const OPENING = [
  /\/\*\*[\s*]*(What|Who|Whoever|Whom|Whose|Those|The same)\b/g,
  'a doc comment begins with a noun or a verb that says what the thing is',
] as const;

/** Words that readers don't search for, in names and comments, and what to write instead. */
const PRIVATE_WORDS: readonly (readonly [word: RegExp, instead: string])[] = [
  // Names of stored fields, which must stay, stand in quotes; and to tell things apart is plain English.
  [/(?<!')\b(tells?|told|telling)\b(?!.{0,20} apart\b)/gi, 'send, report, message, event'],
  [/\b(over)?(hears?|heard|hearing)\b/gi, 'receive, listen, trace, run in a thread'],
  [
    /\b(whoever|befalls?|injures?|injured|doom|doomed)\b/gi,
    'inject, hit, kill later, or a noun of the field',
  ],
  OPENING,
];

test('names and comments use the words of the field', () => {
  const wrong = [...SOURCES, ...sourceFiles('bench', 'catalogue')].flatMap(({ path, text }) => {
    // Names are looked at word by word.
    const words = text.replace(/([a-z])(?=[A-Z])/g, '$1 ');
    // In algorithms nodes do hear and tell.
    const rules = /^(src\/systems|checkers\/generals)\//.test(path) ? [OPENING] : PRIVATE_WORDS;
    return rules.flatMap(([word, instead]) =>
      [...words.matchAll(word)].map(({ 0: found, index }) => {
        const line = words.slice(0, index + found.length).split('\n').length;
        return `${path}:${line}: ${found.replace(/[\s/*]+/g, ' ').trim()}: ${instead}`;
      }),
    );
  });
  expect(wrong).toEqual([]);
});

test('each part imports only those that the design lets it know', () => {
  const wrong = SOURCES.flatMap(({ path, imports }) => {
    const part = partOf(path);
    const may = MAY_IMPORT[part];
    if (may === undefined) return [];
    return imports
      .filter(({ target }) => target.endsWith('.ts'))
      .filter(({ target, typeOnly }) => {
        const other = partOf(target);
        if (other === part || may.all?.includes(other)) return false;
        return !(typeOnly && may.types?.includes(other));
      })
      .map(({ target }) => `${path} must not import ${target}`);
  });
  expect(wrong).toEqual([]);
});

test('every part has its rule', () => {
  const free = ['src/cli', 'src/version.ts', 'src/index.ts'];
  const parts = new Set(SOURCES.map(({ path }) => partOf(path)));
  expect([...parts].filter((part) => MAY_IMPORT[part] === undefined && !free.includes(part))).toEqual([]);
});

test('nothing on the path of a simulated run asks the real world for time, chance or timers', () => {
  const wrong = SOURCES.filter(
    ({ path }) => DETERMINISTIC.includes(partOf(path)) && !(path in EXEMPT),
  ).flatMap(({ path, code }) =>
    BANNED.filter(([call]) => call.test(code)).map(
      ([call, instead]) => `${path}: ${call.exec(code)![0]} is banned; use ${instead}`,
    ),
  );
  expect(wrong).toEqual([]);
});

test('nothing waits for an abort that may have come already', () => {
  const listening = SOURCES.filter(({ text }) => text.includes("addEventListener('abort'"));
  expect(listening.map(({ path }) => path)).toEqual(['src/world/on-abort.ts']);
});

test('files are removed by removeFile and removeTree, since rmSync follows links in some versions of Node', () => {
  const removing = SOURCES.filter(({ code }) => /\brmSync\(/.test(code));
  expect(removing.map(({ path }) => path)).toEqual(['src/linux/nodes/end.ts', 'src/world/remove.ts']);
});

test('no file imports itself by a detour, for a type alone either', () => {
  const files = new Map(ALL.map((file) => [file.path, file]));
  const state = new Map<string, 'open' | 'done'>();
  const cycles: string[] = [];
  const visit = (path: string, trail: readonly string[]): void => {
    if (state.get(path) === 'done') return;
    if (state.get(path) === 'open') {
      cycles.push([...trail.slice(trail.indexOf(path)), path].join(' -> '));
      return;
    }
    state.set(path, 'open');
    for (const { target } of files.get(path)?.imports ?? []) visit(target, [...trail, path]);
    state.set(path, 'done');
  };
  for (const path of files.keys()) visit(path, []);
  expect(cycles).toEqual([]);
});

test('every file is used by another, or is where users come in', () => {
  const used = new Set(
    [...SOURCES, ...sourceFiles('bench', 'catalogue')].flatMap(({ imports }) =>
      imports.map(({ target }) => target),
    ),
  );
  const doors = entryPoints();
  expect(doors.length).toBeGreaterThan(5);
  const dead = [...SOURCES, ...sourceFiles('bench', 'catalogue')]
    .map(({ path }) => path)
    .filter((path) => !used.has(path) && !doors.includes(path));
  expect(dead).toEqual([]);
});

test('files stay within 400 lines', () => {
  const files = ALL.filter(({ path }) => partOf(path) !== 'test');
  const long = files
    .map(({ path, text }) => ({ path, lines: text.split('\n').length }))
    .filter(({ lines }) => lines > 400);
  expect(long).toEqual([]);
});

test('there are no default exports, unfinished marks or tests switched off', () => {
  // Written in two halves, or this very file would offend.
  const marks = new RegExp(`\\b(${'TO' + 'DO'}|${'FIX' + 'ME'}|${'X' + 'XX'})\\b`);
  const wrong = ALL.flatMap(({ path, code, text }: SourceFile) => [
    ...(/^export default\b/m.test(code) ? [`${path}: default export`] : []),
    ...(marks.test(text) ? [`${path}: unfinished mark`] : []),
    ...(/\b(test|describe|it)\.(only|skip|todo)\b/.test(code) ? [`${path}: a test is switched off`] : []),
  ]);
  expect(wrong).toEqual([]);
});

/** `histories`, `src/world`, `src/index.ts` ... */
function partOf(path: string): string {
  const own = ['src/systems/linux', 'src/function-test/runners'].find((folder) =>
    path.startsWith(`${folder}/`),
  );
  if (own !== undefined) return own;
  const [first, second] = path.split('/');
  return first === 'src' ? `src/${second}` : first!;
}

/** The sources of what package.json offers or runs, and what browsers run. */
function entryPoints(): string[] {
  const manifest = readFileSync(join(ROOT, 'package.json'), 'utf8');
  const paths = [...manifest.matchAll(/dist\/([\w/-]+)\.js/g)].map(([, path]) => `${path}.ts`);
  return [...new Set([...paths, 'src/page/main.tsx', 'src/page/served.ts'])];
}

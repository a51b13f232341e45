import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT, type SourceFile, sourceFiles } from './source-files.ts';

const PARTS = ['src', 'checkers', 'histories', 'nemeses', 'workloads'];
const SOURCES = sourceFiles(...PARTS);
const ALL = [...SOURCES, ...sourceFiles('bench', 'catalogue', 'test', 'scripts')];

/** The directories of `src`, lowest layer first. A layer imports only the layers before it. */
const LAYERS = [
  'core',
  'worlds',
  'systems',
  'store',
  'report',
  'run',
  'findings',
  'search',
  'debug',
  'test-api',
  'cli',
];

const BASICS = ['faults', 'world', 'errors', 'text', 'runtime', 'protocols'].map(
  (name) => `src/core/${name}`,
);
const UNDER_WORLDS = [
  'histories',
  ...BASICS,
  'src/core/coverage',
  'src/core/determinism',
  'src/core/watchdog',
  'src/core/ledger',
];
const worlds = (...names: readonly string[]) => names.map((name) => `src/worlds/${name}`);

/** The one module that every directory may import. */
const BINARY_SEARCH = 'src/core/binary-search.ts';

/** Stricter rules than the layers: these directories import nothing but themselves and what is listed. */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  histories: [],
  checkers: [
    'histories',
    'src/core/faults',
    'src/core/protocols/call.ts',
    'src/core/protocols/contents.ts',
    'src/core/errors/usage-error.ts',
    'src/core/text/did-you-mean.ts',
    'src/core/text/unknown-option.ts',
  ],
  nemeses: ['histories', 'checkers', ...BASICS, 'src/core/generator'],
  workloads: ['histories', 'checkers', ...BASICS, 'src/core/generator'],
  'src/core/faults': [],
  'src/core/world': ['histories', ...BASICS, 'src/core/coverage'],
  'src/core/generator': ['histories', ...BASICS],
  'src/core/controller': [
    'histories',
    'checkers',
    ...BASICS,
    'src/core/generator',
    'src/core/coverage',
    'src/core/ledger/failed-checks.ts',
  ],
  'src/worlds/sim': UNDER_WORLDS,
  'src/worlds/servers': UNDER_WORLDS,
  'src/worlds/node': [...UNDER_WORLDS, ...worlds('sim', 'servers')],
  'src/worlds/stdio': [...UNDER_WORLDS, ...worlds('servers')],
  'src/worlds/local': [...UNDER_WORLDS, ...worlds('servers')],
  'src/worlds/remote': [...UNDER_WORLDS, ...worlds('servers')],
  'src/worlds/traced': [
    ...UNDER_WORLDS,
    'src/core/code-coverage',
    ...worlds('sim', 'node', 'servers', 'local', 'stdio'),
  ],
  'src/worlds/compose': [...UNDER_WORLDS, 'src/core/spec', ...worlds('servers', 'local')],
  'src/systems': ['histories', ...BASICS, ...worlds('servers', 'stdio/maelstrom')],
  'src/store': ['histories', 'checkers', 'src/core', 'src/version.ts'],
  // Findings perform no run, and read no store.
  'src/findings': ['histories', 'checkers', 'src/core', 'src/report', 'src/run', 'src/worlds/local'],
  'src/report': ['histories', 'checkers', 'src/core'],
  'src/report/browser': ['src/core/faults'],
};

/** Directories whose behaviour must follow from the seed alone. */
const DETERMINISTIC = [
  'histories',
  'checkers',
  'nemeses',
  'workloads',
  ...BASICS,
  ...['coverage', 'generator', 'controller', 'spec'].map((name) => `src/core/${name}`),
  'src/worlds/sim',
  'src/systems/algorithms',
];

/** Calls that such a part must not make, and what to use in their place. */
const BANNED: readonly (readonly [call: RegExp, instead: string])[] = [
  [/\bDate\.now\b|\bnew Date\(\)/, 'context.wallClock() or world.now()'],
  [/\bperformance\.now\b|\bprocess\.hrtime\b/, 'context.monotonic() or world.now()'],
  [/\bMath\.random\b|\brandomUUID\b|\bgetRandomValues\b|\brandomBytes\b/, 'a RandomStream'],
  [/\b(setTimeout|setInterval|setImmediate)\b/, 'context.setTimer() or world.after()'],
  [
    /\bMath\.(log|log2|log10|log1p|exp|expm1|pow|sin|cos|tan|cbrt|hypot)\b/,
    'src/core/faults/latency.ts: bits that no engine changes',
  ],
];

/** Files that must know what the others must not. */
const EXEMPT: Readonly<Record<string, string>> = {
  'src/worlds/sim/guard/clocks.ts': 'takes the real clocks away, so it names them',
  'src/worlds/sim/guard/timers.ts': 'takes the real timers away',
  'src/worlds/sim/guard/guard-thread.ts': 'removes the real sources of randomness',
  'src/worlds/sim/guard/seeded-crypto.ts': 'replaces real randomness with seeded randomness',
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

test('no layer imports a higher layer, including type imports', () => {
  const layerOf = (path: string) =>
    Math.max(
      0,
      LAYERS.findIndex((layer) => isIn(path, `src/${layer}`)),
    );
  const upward = SOURCES.filter(({ path }) => path !== 'src/index.ts').flatMap(({ path, imports }) =>
    imports
      .filter(({ target }) => layerOf(target) > layerOf(path))
      .map(({ target }) => `${path} must not import ${target}`),
  );
  expect(upward).toEqual([]);
});

test('every directory of src is a layer', () => {
  const directories = readdirSync(join(ROOT, 'src'), { withFileTypes: true }).filter((entry) =>
    entry.isDirectory(),
  );
  expect(directories.map(({ name }) => name).sort()).toEqual(LAYERS.toSorted());
});

test('each directory with a rule imports only what the rule lists', () => {
  const wrong = Object.entries(MAY_IMPORT).flatMap(([directory, allowed]) =>
    SOURCES.filter(({ path }) => isIn(path, directory)).flatMap(({ path, imports }) =>
      imports
        .filter(({ target }) => target.endsWith('.ts') && !isIn(target, directory, BINARY_SEARCH, ...allowed))
        .map(({ target }) => `${path} must not import ${target}`),
    ),
  );
  expect(wrong).toEqual([]);
});

test('nothing on the path of a simulated run uses real clocks, randomness or timers', () => {
  const wrong = SOURCES.filter(({ path }) => isIn(path, ...DETERMINISTIC) && !(path in EXEMPT)).flatMap(
    ({ path, code }) =>
      BANNED.filter(([call]) => call.test(code)).map(
        ([call, instead]) => `${path}: ${call.exec(code)![0]} is banned; use ${instead}`,
      ),
  );
  expect(wrong).toEqual([]);
});

test('only onAbort listens for abort events, so that an earlier abort is not missed', () => {
  const listening = SOURCES.filter(({ text }) => text.includes("addEventListener('abort'"));
  expect(listening.map(({ path }) => path)).toEqual(['src/core/runtime/on-abort.ts']);
});

test('there are no import cycles, including type imports', () => {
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

test('every file is imported or is an entry point', () => {
  const used = new Set(
    [...SOURCES, ...sourceFiles('bench', 'catalogue')].flatMap(({ imports }) =>
      imports.map(({ target }) => target),
    ),
  );
  const doors = entryPoints();
  expect(doors.length).toBeGreaterThan(5);
  const dead = [...SOURCES, ...sourceFiles('bench', 'catalogue')]
    .map(({ path }) => path)
    // The tests of the patterns start their services by name.
    .filter((path) => !/^bench\/patterns\/catalogue\/[\w-]+\/(service|provider)\.mjs$/.test(path))
    .filter((path) => !/^bench\/interleave\/(published\/|long-test\/|log-trials)/.test(path))
    .filter((path) => !/^bench\/clusters\/.*\.mjs$/.test(path))
    .filter((path) => !used.has(path) && !doors.includes(path) && !path.endsWith('.test.mjs'));
  expect(dead).toEqual([]);
});

test('there are no default exports, to-do markers, or focused or skipped tests', () => {
  // Written in two halves, or this very file would offend.
  const marks = new RegExp(`\\b(${'TO' + 'DO'}|${'FIX' + 'ME'}|${'X' + 'XX'})\\b`);
  const wrong = ALL.flatMap(({ path, code, text }: SourceFile) => [
    ...(/^export default\b/m.test(code) ? [`${path}: default export`] : []),
    ...(marks.test(text) ? [`${path}: unfinished mark`] : []),
    ...(/\b(test|describe|it)\.(only|skip|todo)\b/.test(code) ? [`${path}: a test is switched off`] : []),
  ]);
  expect(wrong).toEqual([]);
});

function isIn(path: string, ...places: readonly string[]): boolean {
  return places.some((place) => path === place || path.startsWith(`${place}/`));
}

/** The sources of what package.json offers or runs, and what browsers run. */
function entryPoints(): string[] {
  const manifest = ['package.json', 'scripts/task.mjs']
    .map((file) => readFileSync(join(ROOT, file), 'utf8'))
    .join();
  const paths = [...manifest.matchAll(/dist\/([\w/-]+)\.js/g)].map(([, path]) => `${path}.ts`);
  return [
    ...new Set([
      ...paths,
      'src/report/browser/coverage.ts',
      'src/report/browser/main.tsx',
      'src/report/browser/served.ts',
      'src/report/browser/trial.ts',
    ]),
  ];
}

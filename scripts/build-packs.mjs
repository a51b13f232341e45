// Packs the modules of Momus: Node takes 1 ms to load one, and a command needs a thousand. Modules that are loaded together share one file in a
// folder `packed`; each has a file in its own place still, which exports the same from there.
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, isAbsolute, join, posix, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));

/** Modules with which many threads, processes and simulated processes begin. What only others load is packed by who loads it. */
const MAIN = [
  'src/cli/start.ts',
  'src/cli/commands/test/test.ts',
  'src/cli/commands/check/check.ts',
  'src/run/pool/run-seeds.ts',
  'src/test-api/index.ts',
  'src/worlds/hosts/worker-process/serve.ts',
  // Those that `provide-modules.ts` loads in simulated processes.
  'src/core/function-test/tools/create-tools.ts',
  'src/core/function-test/tools/promises.ts',
  'src/core/function-test/tools/connections.ts',
  'src/core/function-test/test-file/declared-tests.ts',
  'src/core/function-test/test-file/suites.ts',
  'src/core/function-test/test-file/runner-imports.ts',
  'src/worlds/node/servers/control-process/main.ts',
  'src/systems/servers/antietcd/antietcd.ts',
  'checkers/index.ts',
  'histories/index.ts',
].map(absolute);

/** Packages that consist of nearly a hundred modules each, of which few are used. */
const PACKAGES = ['yaml', 'zod'];

/** Characters of code below which others should load nothing else. */
const SMALL = 200_000;

/** Stacks are read by the places of these modules (`own-frames.ts`), so each stays a file. */
const IN_STACKS = ['src/worlds/node/process/current-process.ts', 'src/worlds/node/realm/realm.ts'].map(
  absolute,
);

/** Systems under test count as programs of a user, by their folder (`stack-frames.ts`). */
const SYSTEMS = absolute('src/systems/');

const sources = ['src', 'checkers', 'histories', 'nemeses', 'workloads'].flatMap(modulesIn);

const build = await rolldown({
  cwd: ROOT,
  input: Object.fromEntries(sources.map((id) => [pathOf(id).replace(/\.ts$/, ''), id])),
  platform: 'node',
  tsconfig: 'tsconfig.json',
  external: (id) => !id.startsWith('.') && !isAbsolute(id) && !PACKAGES.includes(id),
  logLevel: 'warn',
  treeshake: { moduleSideEffects: isOurs },
  preserveEntrySignatures: 'allow-extension',
  // As ES modules it has only what browsers get, which for what Momus uses is the same.
  resolve: { alias: { yaml: absolute('node_modules/yaml/browser/index.js') } },
  plugins: [ownPlaces()],
});
let packOf;
await build.write({
  dir: 'dist',
  format: 'esm',
  sourcemap: true,
  banner: ({ name }) => licenseOf(name),
  // Only functions that run elsewhere, by their text, call `require`.
  polyfillRequire: false,
  entryFileNames: '[name].js',
  chunkFileNames: ({ name }) => `${name.startsWith('systems') ? 'src/systems' : 'src'}/packed/[name].js`,
  codeSplitting: {
    includeDependenciesRecursively: false,
    groups: [
      {
        debugName: 'packs',
        name(id, context) {
          packOf ??= packs((of) => context.getModuleInfo(of));
          return packOf(id);
        },
      },
    ],
  },
});

/** The license of a package, which copies of it carry. */
function licenseOf(pack) {
  const name = PACKAGES.find((name) => pack === `package-${name}`);
  return name && `/*! ${name}:\n${readFileSync(absolute(`node_modules/${name}/LICENSE`), 'utf8').trim()}\n*/`;
}

function absolute(path) {
  return join(ROOT, path);
}

/** The path of a module below `ROOT`, as URLs have it. */
function pathOf(id) {
  return relative(ROOT, id).split(sep).join('/');
}

function modulesIn(folder) {
  return readdirSync(absolute(folder), { recursive: true })
    .map((path) => absolute(join(folder, path)))
    .filter((path) => path.endsWith('.ts') && !path.startsWith(absolute('src/report/browser/')));
}

/** Lets `import.meta.url` be the place of a module, and not of its pack. */
function ownPlaces() {
  const IMPORT_META = 'import.meta.url';
  return {
    name: 'own-places',
    transform(code, id) {
      if (!code.includes(IMPORT_META) || !isOurs(id)) return undefined;
      const path = pathOf(id).replace(/ts$/, 'js');
      return { code: code.replaceAll(IMPORT_META, `__own_place__('${path}')`), map: null };
    },
    renderChunk(code, { fileName }) {
      if (!code.includes('__own_place__')) return undefined;
      const placed = code.replace(/__own_place__\(["'](.*?)["']\)/g, (_, path) =>
        path === fileName
          ? IMPORT_META
          : `new URL("${posix.relative(posix.dirname(fileName), path)}", ${IMPORT_META}).href`,
      );
      return { code: placed, map: null };
    },
  };
}

/**
 * Gives the pack of each module: those that the same beginnings load share one. So threads load little that they don't need, and packs never import each
 * other in a circle.
 */
function packs(infoOf) {
  const packed = new Map();
  const reachedFrom = (beginnings) => {
    const reached = new Set(beginnings);
    for (const id of reached) for (const next of infoOf(id).importedIds) if (isOurs(next)) reached.add(next);
    return [...reached];
  };
  const mark = (beginnings) => {
    const reached = reachedFrom(beginnings);
    const size = reached.reduce((sum, id) => sum + infoOf(id).code.length, 0);
    const isMain = beginnings.some((id) => MAIN.includes(id)) || size < SMALL;
    for (const id of reached) {
      if (!packed.has(id)) packed.set(id, { always: [], rarely: [] });
      packed.get(id)[isMain ? 'always' : 'rarely'].push(beginnings[0]);
    }
  };
  for (const id of sources) if (MAIN.includes(id) || isBeginning(id, infoOf)) mark([id]);
  for (const id of IN_STACKS) mark([id]);
  mark(sources.filter((id) => id.startsWith(SYSTEMS)));
  const names = new Map();
  return (id) => {
    if (!isOurs(id)) return `package-${PACKAGES.find((name) => id.includes(join(sep, name, sep)))}`;
    if (IN_STACKS.includes(id) || infoOf(id).importers.length === 0) return null;
    const { always, rarely } = packed.get(id);
    const kind = id.startsWith(SYSTEMS) ? 'systems' : 'modules';
    const key = [kind, ...(always.length > 0 ? always : ['', ...rarely])].join();
    if (!names.has(key)) names.set(key, `${kind}-${names.size}`);
    return names.get(key);
  };
}

/** Whether a module is loaded by itself: by `import()`, or as a thread or process. */
function isBeginning(id, infoOf) {
  return infoOf(id).importers.length === 0 || infoOf(id).dynamicImporters.length > 0;
}

function isOurs(id) {
  return id.startsWith(ROOT) && !id.startsWith(absolute('node_modules'));
}

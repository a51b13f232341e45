// Small TypeScript projects whose output depends on the compiler's rules. Each starts at `main.ts`.

type Files = Readonly<Record<string, string>>;

function tsconfig(options: object = {}, rest: object = {}): string {
  const compilerOptions = { module: 'commonjs', target: 'es2020', types: [], noCheck: true, ...options };
  return JSON.stringify({ files: ['main.ts'], ...rest, compilerOptions });
}

const exporting = (text: string) => `export const value = '${text}';`;
const printing = (from: string) => `import { value } from '${from}';\nconsole.log(value);`;

const FIELDS = `class Model { constructor(data: object) { Object.assign(this, data); } }
class User extends Model { name!: string; }
console.log(new User({ name: 'assigned' }).name);
export {};`;

const MODULE_PACKAGE = { 'package.json': '{ "type": "module" }' };

const CASES: Readonly<Record<string, Files>> = {
  'a tsconfig.json with a BOM, comments and a list of bases': {
    'tsconfig.json': '\ufeff{ // a comment\r\n"extends": ["./base"], /* another */ }',
    'base.json': tsconfig({ paths: { '@/*': ['./lib/*'] } }),
    'lib/a.ts': exporting('aliased'),
    'main.ts': printing('@/a'),
  },
  'the longest prefix of paths': {
    'tsconfig.json': tsconfig({ paths: { '@/*': ['./lib/*'], '@/db/*': ['./missing/*', './new/*'] } }),
    'lib/db/a.ts': exporting('short'),
    'new/a.ts': exporting('long'),
    'main.ts': printing('@/db/a'),
  },
  configDir: {
    'tsconfig.json': '{ "extends": "./shared/base.json", "files": ["main.ts"] }',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the syntax of tsconfig.json
    'shared/base.json': tsconfig({ paths: { '@/*': ['${configDir}/lib/*'] } }),
    'lib/a.ts': exporting('project'),
    'shared/lib/a.ts': exporting('base'),
    'main.ts': printing('@/a'),
  },
  'class fields that a package configures': {
    'tsconfig.json': '{ "extends": "@own/tsconfig", "files": ["main.ts"] }',
    'node_modules/@own/tsconfig/package.json': '{}',
    'node_modules/@own/tsconfig/tsconfig.json': tsconfig({
      target: 'es2022',
      useDefineForClassFields: false,
    }),
    'main.ts': FIELDS,
  },
  'class fields of a new target': { 'tsconfig.json': tsconfig({ target: 'es2022' }), 'main.ts': FIELDS },
  'class fields of an old target, in an ES module': {
    ...MODULE_PACKAGE,
    'tsconfig.json': tsconfig({ module: 'esnext' }),
    'main.ts': FIELDS,
  },
  'a directory, and a source beside its stale output': {
    'index.ts': "export * from './a.js';",
    'a.ts': exporting('source'),
    'a.js': "exports.value = 'stale';",
    'main.ts': printing('.'),
  },
  JSON: {
    'tsconfig.json': tsconfig({ resolveJsonModule: true }),
    'a.json': '{ "value": 1 }',
    'main.ts': "import a from './a.json';\nimport { value } from './a.json';\nconsole.log(a, value);",
  },
  'the exports of CommonJS packages': {
    'node_modules/lib/package.json': '{}',
    'node_modules/lib/index.js': "module.exports = (() => ({ named: 'computed' }))();",
    'node_modules/lib/part.js': "exports.__esModule = true; exports.default = () => 'default';",
    'main.ts': "import { named } from 'lib';\nimport f from 'lib/part';\nconsole.log(named, f());",
  },
  'require.main and require.cache': {
    'a.ts': 'export const isMain = require.main === module;',
    'main.ts':
      "import { isMain } from './a';\nconsole.log(isMain, require.main === module, typeof require.cache);",
  },
  'a statement before an import': {
    'a.ts': 'export const value = process.env.VALUE;',
    'main.ts': `process.env.VALUE = 'set';\n${printing('./a')}`,
  },
  'a statement before an import, in a file with a namespace': {
    'a.ts': 'export const value = process.env.VALUE;',
    'main.ts': `namespace N { export const a = 'set'; }\nprocess.env.VALUE = N.a;\n${printing('./a')}`,
  },
  'a statement before an import, in an ES module': {
    ...MODULE_PACKAGE,
    'tsconfig.json': tsconfig({ module: 'nodenext' }),
    'a.ts': 'export const value = process.env.VALUE;',
    'main.ts': `process.env.VALUE = 'set';\n${printing('./a.js')}`,
  },
  'an import cycle, a live binding and an unused import': {
    'a.ts': "import { b } from './b';\nexport let a = 1;\nexport function raise() { a += b; }",
    'b.ts': "import { a } from './a';\nconsole.log(a);\nexport const b = 2;",
    'c.ts': "console.log('loaded');\nexport interface C {}",
    'main.ts': "import { a, raise } from './a';\nimport { C } from './c';\nraise();\nconsole.log(a as C);",
  },
  'export = and import =': {
    'a.ts': 'enum E { A = 3 }\nexport = E;',
    'main.ts': "import E = require('./a');\nconsole.log(E.A);",
  },
  'import() of a file that is also imported statically': {
    'tsconfig.json': tsconfig({ module: 'node16' }),
    'a.ts': "console.log('loaded');\nexport * from './b.js';\nexport const own = 1;",
    'b.ts': exporting('b'),
    'main.ts': "import './a.js';\nimport('./a.js').then(({ own }) => console.log(own));",
  },
};

/** The projects by name, each with all of its files. */
export const TYPESCRIPT_CASES: readonly (readonly [string, Files])[] = Object.entries(CASES).map(
  ([name, files]) => [name, { 'main.ts': '', 'package.json': '{}', 'tsconfig.json': tsconfig(), ...files }],
);

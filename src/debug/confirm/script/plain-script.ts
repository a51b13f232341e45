import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { History } from '../../../../histories/history.ts';
import { CAUSED } from '../../../core/errors/thrown.ts';
import { timeOf } from '../../../core/function-test/tools/time.ts';
import type { FunctionTest } from '../../../core/spec/resolve-function-test.ts';
import { type Failure, isError } from '../../../findings/failure.ts';
import type { UnjudgedRun } from '../../../run/judging/judge.ts';
import { faultsText } from './faults-text.ts';
import { importLines, indented, type ModuleText, readModule, usedStatements, uses } from './module-text.ts';
import { plainChecker } from './plain-checkers.ts';
import { findTest, isTest } from './test-text.ts';
import { literal, PROXY_OFFSET, TOOL_IMPORTS, toolsText } from './tools-text.ts';
import { throwUnscriptable } from './unscriptable.ts';

/** The test tools that a script can reimplement. */
const KNOWN_TOOLS = ['host', 'network', 'faults', 'record', 'check', 'random', 'sleep', 'parameters'];

/** Servers that a script can start directly. */
const SERVERS = ['redis'];

const DEFAULT_PORTS: Readonly<Record<string, number>> = { http: 80, ws: 80, redis: 6379 };

/** A failed run of a function test, whose failure the script should reproduce. */
export interface ScriptedRun {
  readonly test: FunctionTest;
  readonly failure: Failure;
  readonly performed: Pick<UnjudgedRun, 'history' | 'faults' | 'faultsBegan'>;
}

/** Parses a test's file and finds the test in it. Throws a `UsageError` if no run of it can become a script. */
export function scriptableTest({ file: { file: path }, spec }: FunctionTest) {
  const file = readModule(sourceOf(path));
  const found =
    findTest(file, spec.workload) ??
    throwUnscriptable('its test is not an async function at the top level of a formatted file');
  const unknown = found.tools.find((tool) => !KNOWN_TOOLS.includes(tool));
  if (unknown !== undefined) throwUnscriptable(`its test uses ${unknown}(), which is too complex to inline`);
  const runner = file.imports.find(({ from }) => from === 'vitest');
  if (runner !== undefined) throwUnscriptable(`its test imports ${runner.from}; use node:assert instead`);
  return { file, found };
}

/**
 * Generates a standalone Node.js script that runs a test with the faults that made it fail. The script needs only the
 * packages that the test uses, and not Momus. It exits with 1 on the violation and with 2 on any other error. Throws a
 * `UsageError` with the reason if no script can be generated.
 */
export function plainScript(run: ScriptedRun, name: string): string {
  const { test, performed, failure } = run;
  const { history, faults = [], faultsBegan = [] } = performed;
  const { file, found } = scriptableTest(test);
  if (faultsBegan.length > 1) throwUnscriptable('its test calls faults() more than once');

  const { programs, hasFiles } = programsOf(found.body, dirname(test.file.file));
  const externalImports = (module: ModuleText) => module.imports.filter((item) => !isMomusImport(item));
  const checkers = file.imports.filter(({ from }) => from === 'momus/checkers').flatMap(({ names }) => names);
  const plainCheckers = checkers
    .filter((checker) => uses(found.body, checker))
    .map((checker) => plainChecker(checker, found.body, history));

  const helpers = usedStatements(
    file.statements.filter((item) => !isTest(item)),
    found.body,
  );
  const source = [
    found.body,
    ...helpers,
    ...Object.values(programs).flatMap(({ statements }) => statements),
  ].join('\n');
  const ports = portsIn(
    source,
    startedPrograms(found.body).map(({ host }) => host),
  );
  const faultsCode =
    found.tools.includes('faults') && faults.length > 0
      ? faultsText(faults, faultsBegan[0] ?? 0, history, Object.keys(ports))
      : '';
  const hasProxy = /network\.(cut|reset|heal)/.test(`${faultsCode}${found.body}`);
  const localize = (text: string) => withMilliseconds(withLocalHosts(text, ports, hasProxy));

  const parameters = found.tools.includes('parameters')
    ? `const parameters = ${literal(test.spec.systemParameters)};`
    : '';
  const setsClock = faultsCode.includes('setClock');
  const text = [source, faultsCode, ...plainCheckers.map(({ code }) => code)].join('\n');
  const hasRecords = Object.values(programs).some((program) => program.imports.some(isMomusImport));
  const tools = toolsText({
    text,
    ports,
    hasProxy,
    hasFiles,
    hasRecords,
    watchesExits: failure.kind === 'crashed',
  });
  const body = localize(withoutPlan(found.body, faultsCode !== ''));
  const hasPrograms = !hasFiles && Object.keys(programs).length > 0;
  const parts = [
    `async function test() {\n${indented(body, 2)}\n}`,
    faultsCode,
    ...helpers.map(localize),
    hasPrograms ? programsText(programs, localize, setsClock) : '',
    `// Minimal implementations of the tools that the test uses.`,
    parameters,
    ...plainCheckers.map(({ code }) => code),
    tools,
    folderText(source, dirname(test.file.file)),
    exitHandlingText(plainCheckers[0]?.promise ?? test.spec.workload, failure, history),
    hasPrograms ? RUN : 'await test();\nprocess.exit(0);',
  ].filter((part) => part !== '');
  const code = parts.join('\n\n');
  const imports = importLines(
    [
      ...externalImports(file),
      ...Object.values(programs).flatMap(externalImports),
      ...readModule(TOOL_IMPORTS).imports,
    ],
    code,
  );
  return `${header(test, name, packagesIn(imports, dirname(test.file.file)))}\n${imports}\n\n${code}\n`;
}

function isMomusImport({ from }: ModuleText['imports'][number]): boolean {
  return from === 'momus' || from.startsWith('momus/');
}

/** Removes the options from the test's `faults()` calls, or removes the calls if there are no faults to inject. */
function withoutPlan(body: string, hasFaults: boolean): string {
  const withoutOptions = body.replace(/\bfaults\(\{[^}]*\}\)/g, 'faults()');
  return hasFaults
    ? withoutOptions
    : withoutOptions
        .replace(/^ *(await )?faults\(\)[,;]\n/gm, '')
        .replace(/\bfaults\(\), /g, '')
        .replace(/\bfaults\(\)/g, 'undefined');
}

function sourceOf(path: string): string {
  if (/tsx?$/.test(path))
    throwUnscriptable(`${basename(path)} is TypeScript, but the script must be plain JavaScript`);
  return readFileSync(path, 'utf8');
}

/** The programs that a test starts, with their hosts. */
function startedPrograms(body: string): { readonly host: string; readonly program: string }[] {
  const hosts = new Map(
    [...body.matchAll(/const (\w+) = host\('([^']+)'\)/g)].map(([, variable, host]) => [variable!, host!]),
  );
  return [...body.matchAll(/(?:host\('([^']+)'\)|(\w+|\)))\.start\(\s*'([^']+)'/g)].map(
    ([, host, variable, program]) => ({
      host: host ?? hosts.get(variable!) ?? '',
      program: program!,
    }),
  );
}

/** Reads the programs that a test starts. `hasFiles` is set if any of them cannot be inlined into the script. */
function programsOf(body: string, folder: string) {
  const programs: Record<string, ModuleText> = {};
  let hasFiles = false;
  for (const { program } of startedPrograms(body)) {
    if (SERVERS.includes(program)) continue;
    const path = join(folder, program);
    if (!/\.[cm]?js$/.test(program) || !existsSync(path))
      throwUnscriptable(`it needs ${program}, which is not a Node program`);
    const text = sourceOf(path);
    const module = readModule(text);
    programs[program] = module;
    const hasRelativeImport = module.imports.some(({ from }) => from.startsWith('.'));
    if (hasRelativeImport || /\brequire\(|^export |import\.meta|import\(/m.test(text)) hasFiles = true;
  }
  const [momusUser] = Object.entries(programs).find(([, { imports }]) => imports.some(isMomusImport)) ?? [];
  if (hasFiles && momusUser !== undefined)
    throwUnscriptable(`${momusUser} uses Momus, and can't be inlined into the script`);
  return { programs, hasFiles };
}

/** The port of each host, taken from the URLs in `text`. */
function portsIn(text: string, hosts: readonly string[]): Readonly<Record<string, number>> {
  const found = hosts.flatMap((host) => {
    const [, scheme, port] =
      new RegExp(`(\\w+)://(?:[^/'\`]*@)?${host}(?![\\w.-])(?::(\\d+))?`).exec(text) ?? [];
    const number = Number(port ?? DEFAULT_PORTS[scheme ?? '']);
    return Number.isNaN(number) ? [] : [[host, number] as const];
  });
  const ports = found.map(([, port]) => port);
  if (new Set(found.map(([host]) => host)).size > new Set(ports).size)
    throwUnscriptable('two of its hosts listen on the same port');
  return Object.fromEntries(found);
}

/** Replaces the host names in URLs with `localhost`, using the proxy's port if there is a proxy. */
function withLocalHosts(text: string, ports: Readonly<Record<string, number>>, hasProxy: boolean): string {
  return Object.entries(ports).reduce(
    (result, [host, port]) =>
      result.replace(
        new RegExp(`(://(?:[^/'\`]*@)?)${host}(?![\\w.-])(?::\\d+)?`, 'g'),
        `$1localhost:${hasProxy ? port + PROXY_OFFSET : port}`,
      ),
    text,
  );
}

/** Converts durations to milliseconds: `sleep('10 s')` becomes `sleep(10000)`. */
function withMilliseconds(text: string): string {
  return text.replace(/\bsleep\('([^']+)'\)/g, (_, time: string) => `sleep(${timeOf(time)})`);
}

function programsText(
  programs: Readonly<Record<string, ModuleText>>,
  localize: (text: string) => string,
  setsClock: boolean,
): string {
  const functions = Object.entries(programs).map(
    ([name, { statements }]) =>
      `  async '${name}'() {\n${indented(localize(statements.join('\n')), 4)}\n  },`,
  );
  return `${setsClock ? `${CLOCK}\n\n` : ''}const programs = {\n${functions.join('\n')}\n};`;
}

const CLOCK = `// Lets the test shift the clock of a program.
if (process.send) {
  const { now } = Date;
  let ahead = 0;
  process.on('message', (ms) => (ahead = ms)).channel.unref();
  globalThis.Date = class extends Date {
    static now = () => now() + ahead;
    constructor(...of) {
      super(...(of.length === 0 ? [now() + ahead] : of));
    }
  };
}`;

const RUN = `const [program] = process.argv.splice(2, 1);
await (programs[program] ?? test)();
if (program === undefined) process.exit(0);`;

/** Maximum length of a project file that is embedded in a script. */
const MAX_EMBEDDED_LENGTH = 1_000;

/** Generates the code that creates the programs' working directory, with the project files that they mention. */
function folderText(text: string, folder: string): string {
  const named = new Set([...text.matchAll(/(['"`])([\w-]+\.\w+)\1/g)].map(([, , name]) => name!));
  const files = [...named].filter((name) => !/\.[cm]?[jt]sx?$/.test(name) && existsSync(join(folder, name)));
  const writes = files.map((name) => {
    const content = readFileSync(join(folder, name), 'utf8');
    if (content.length > MAX_EMBEDDED_LENGTH)
      throwUnscriptable(`its programs read ${name}, which is too long for a script`);
    return `  writeFileSync('${name}', ${JSON.stringify(content)});`;
  });
  const enter = "process.chdir(mkdtempSync(join(tmpdir(), 'script-')));";
  const inside =
    writes.length === 0
      ? `if (!process.send) ${enter}`
      : `if (!process.send) {\n  ${enter}\n${writes.join('\n')}\n}`;
  return `// Programs run in their own directory.\n${inside}`;
}

/** Generates the script's exit handling: status 1 for the violation, and 2 for any other error. */
function exitHandlingText(promise: string, { kind }: Failure, history: History): string {
  // If a checker found the violation, no thrown error counts as the same failure.
  const isThrown = isError(kind);
  const thrown = thrownIn(history);
  const isSameError =
    thrown === undefined
      ? "error.code === 'ERR_ASSERTION'"
      : `String(error).startsWith(${JSON.stringify(thrown)})`;
  return `function broken(seen) {
  console.log(\`promised: ${promise.replaceAll('`', "'")}\\nseen:     \${seen}\`);
  process.exit(1);
}
process.on('uncaughtException', (error) => {${isThrown ? `\n  if (${isSameError}) broken(error.message);` : ''}
  console.error(error);
  process.exit(2);
});`;
}

/** Returns the message of the error that ended the run, up to its first digit (numbers may vary). Undefined for an assertion. */
function thrownIn(history: History): string | undefined {
  for (let i = history.length - 1; i >= 0; i--) {
    if (history.fName(i) !== 'test/failed') continue;
    const error = history.error(i) ?? '';
    if (/^AssertionError/.test(error)) return undefined;
    const [first = ''] = error.split(CAUSED);
    return /^[^\d\n]*/.exec(first)![0].trim() || undefined;
  }
  return undefined;
}

/** The start of every generated script. It marks the file as safe to overwrite. */
export const FIRST_LINE = '// A failure that Momus has found, without Momus: ';

function header(test: FunctionTest, name: string, packages: readonly string[]): string {
  const install = packages.length === 0 ? '' : `npm install ${packages.join(' ')} && `;
  return `${FIRST_LINE}${test.spec.workload}.\n// ${install}node ${name}     exits with 1 if the failure occurs\n`;
}

/** The packages that the import lines name, with the versions installed for the test. */
function packagesIn(imports: string, folder: string): string[] {
  const names = [...imports.matchAll(/from '((?!node:|\.)(?:@[^/']+\/)?[^/']+)/g)].map(([, name]) => name!);
  return [...new Set(names)].map((name) => {
    for (let directory = folder; ; directory = dirname(directory)) {
      const path = join(directory, 'node_modules', name, 'package.json');
      if (existsSync(path)) return `${name}@${JSON.parse(readFileSync(path, 'utf8')).version}`;
      if (directory === dirname(directory)) return name;
    }
  });
}

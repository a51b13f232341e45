import { posix } from 'node:path';
import { isPostmanCollection } from '../../../run/user-files/reject-unrelated.ts';
import { type ApiTest, apiTestsAmong, testFilesOf } from './api-tests.ts';
import { pythonOf, runnable, stepOf } from './commands.ts';
import { setupSteps } from './migrations.ts';
import type { ProjectFiles } from './project-files.ts';
import { type RunnerName, runnerIn, sequential } from './runners.ts';
import { type Step, stepsOfScript } from './script-steps.ts';

/** A project's own API tests. */
export interface Suite {
  readonly runner: RunnerName | 'pytest' | 'other';
  /** The commands that its script runs first. */
  readonly setup: readonly Step[];
  readonly command: Step;
  readonly tests: readonly ApiTest[];
  /** The compose files that its script names. */
  readonly composeFiles: readonly string[];
}

const API_SCRIPT = /e2e|api|integ|\bint\b|http|accept|functional|feature|routes/i;
const UNSUITABLE_SCRIPT = /^(pre|post)|watch|debug|docker|\bui\b|load|perf|bench|lint/i;
const DEPLOYED = /prod(?!ucts?(?!ion))|stag/i;

/** Common packages that the simulator cannot load. */
const NATIVE_ADDONS = [
  'bcrypt',
  'argon2',
  'sharp',
  'sqlite3',
  'better-sqlite3',
  '@swc/jest',
  '@node-rs/argon2',
];

/** Finds the command that runs a project's API tests, or only the test file or directory `only`. */
export function findSuite(files: ProjectFiles, only?: string): Suite | undefined {
  if (only !== undefined && /\.(json|sh)$/.test(only)) return fileSuite(files, only);
  const isSelected = (path: string) =>
    only === undefined || only === '.' || path === only || path.startsWith(`${only}/`);
  const all = only !== undefined && files.pathsIn(only).length === 0 ? [only] : testFilesOf(files);
  const found = apiTestsAmong(all.filter(isSelected), files);
  const withSocket = found.filter(({ access }) => access !== 'no-socket');
  const tests = withSocket.length > 0 ? withSocket : found;
  if (withSocket.length === 0 && only === undefined) {
    const scripted = scriptCalls(
      files,
      (word) => word.endsWith('.json') && isPostmanCollection(files.read(word)),
    );
    const collection =
      scripted[0]?.path ??
      files.sources.find((path) => /postman|collection/i.test(path) && isPostmanCollection(files.read(path)));
    if (collection !== undefined) return fileSuite(files, collection);
    if (found.length === 0) return undefined;
  }
  if (found.length === 0)
    files.note(
      `No HTTP client was recognized in ${only}. If its tests need a running service, start that first.`,
    );
  const python = tests.filter(({ path }) => path.endsWith('.py'));
  if (python.length > tests.length / 2 || only?.endsWith('.py'))
    return pytestSuite(files, python, only ?? directoryOf(python));
  const directory = directoryOf(tests);
  const isNarrower = all.some((path) => !path.startsWith(`${directory}/`)) && directory !== '.';
  return nodeSuite(
    files,
    tests.filter((test) => !python.includes(test)),
    only,
    isNarrower ? directory : undefined,
  );
}

function nodeSuite(files: ProjectFiles, tests: readonly ApiTest[], only?: string, directory?: string): Suite {
  const names = Object.keys(files.scripts).filter(
    (name) => /test|e2e|spec/.test(name) && !UNSUITABLE_SCRIPT.test(name),
  );
  const prefersApi = only === undefined || API_SCRIPT.test(only);
  const rank = (name: string) => (API_SCRIPT.test(name) ? (prefersApi ? 0 : 2) : name === 'test' ? 1 : 3);
  const ranked = names.toSorted((a, b) => rank(a) - rank(b)).filter((name) => !/unit/.test(name));
  for (const name of ranked) {
    const steps = stepsOfScript(files.scripts, name) ?? [];
    const index = steps.findLastIndex(({ words }) => runnerIn(words) !== undefined);
    if (index < 0) continue;
    const others = ranked.filter((other) => other !== name && API_SCRIPT.test(other));
    if (others.length > 0 && only === undefined)
      files.note(`The test runs the script ${name}, and not ${others.join(' or ')}.`);
    const before = steps.slice(0, index).filter(({ words }) => runnerIn(words) === undefined);
    const command = narrowed(steps[index]!, only, API_SCRIPT.test(name) ? undefined : directory, files);
    return { ...commandOf(command, files), ...preparationOf(before, files), tests };
  }
  const [script] = ranked.filter(
    (name) => !/playwright|cypress|no test specified/.test(files.scripts[name]!),
  );
  if (script === undefined || only !== undefined) {
    const paths = only === undefined ? tests.map(({ path }) => path) : [only];
    const command = stepOf(...guessRunner(files, paths[0] ?? ''), ...paths);
    return { ...commandOf(command, files), setup: [], tests, composeFiles: [] };
  }
  files.note(
    `The script ${script} runs as it is, because its test runner was not recognized. Make sure that it runs one test at a time, and starts no containers.`,
  );
  return { runner: 'other', setup: [], command: stepOf('npm', 'run', script), tests, composeFiles: [] };
}

/** The setup commands and compose files among the steps that precede a script's tests. */
function preparationOf(before: readonly Step[], files: ProjectFiles): Pick<Suite, 'setup' | 'composeFiles'> {
  const composeFiles = before.flatMap(({ words }) =>
    words.filter((word) => /\.ya?ml$/.test(word) && files.has(word)),
  );
  return { setup: setupSteps(before, files), composeFiles };
}

function commandOf(step: Step, files: ProjectFiles): Pick<Suite, 'runner' | 'command'> {
  const { name } = runnerIn(step.words)!;
  // Other runners expand globs themselves.
  const globs = name === 'node:test' ? step.globs : [];
  const command = runnable({ ...step, words: sequential(step.words, files), globs }, files);
  if (!/^(node|tsx|sh)$|node_modules/.test(command.words[0]!))
    files.note(`${command.words[0]} is not installed in node_modules. Install it before you run the test.`);
  // A command on the PATH is traced at once, which saves an attempt in the simulator.
  const isNative =
    name === 'vitest' ||
    (name !== 'newman' && files.dependsOn(...NATIVE_ADDONS)) ||
    (name === 'jest' && files.findUpwards(/^unrs-resolver$/, 'node_modules').length > 0);
  const words =
    isNative && command.words[0]!.endsWith(`.bin/${name}`) ? command.words.with(0, name) : command.words;
  return { runner: name, command: { ...command, words } };
}

/** Restricts a runner's command to the file that the user named, or else to the directory of the API tests. */
function narrowed(
  step: Step,
  only: string | undefined,
  directory: string | undefined,
  files: ProjectFiles,
): Step {
  const { name, at } = runnerIn(step.words)!;
  const isPath = (word: string, i: number) =>
    i >= at &&
    !word.startsWith('-') &&
    (files.has(word) || word.includes('*')) &&
    !/^(-[rc]|--(require|import|loader|file|config|opts|rootDir|root|ignore|exclude|project))$/.test(
      step.words[i - 1]!,
    );
  if (only !== undefined)
    return { ...step, words: [...step.words.filter((word, i) => !isPath(word, i)), only] };
  const takesFilter =
    (name === 'jest' || name === 'vitest') &&
    sequential(step.words, files)
      .slice(at)
      .every((word) => word.startsWith('-'));
  return directory !== undefined && takesFilter ? { ...step, words: [...step.words, `${directory}/`] } : step;
}

/** The command of the runner for a file that no script runs. */
function guessRunner(files: ProjectFiles, path: string): string[] {
  const text = files.read(path);
  if (/['"]node:test['"]/.test(text))
    return [path.endsWith('ts') && files.dependsOn('tsx') ? 'tsx' : 'node', '--test'];
  const runners = ['vitest', 'ava', 'tap', 'mocha', 'jasmine', 'jest'];
  const imported = runners.find((name) => new RegExp(`['"]@?${name}['"/]`).test(text));
  return [
    imported ??
      runners.find((name) => files.dependsOn(name)) ??
      (/['"]chai['"]/.test(text) ? 'mocha' : 'jest'),
  ];
}

function pytestSuite(files: ProjectFiles, tests: readonly ApiTest[], path: string): Suite {
  const python = pythonOf(files);
  if (python === 'python3')
    files.note(
      'The project has no .venv, so the test uses the python3 on the PATH. Activate your environment first.',
    );
  const words =
    files.has('manage.py') && !files.dependsOn('pytest', 'pytest-django')
      ? ['manage.py', 'test', '--noinput']
      : [
          '-m',
          'pytest',
          path,
          ...(files.dependsOn('pytest-xdist') ? ['-n0'] : []),
          ...(files.dependsOn('pytest-cov') ? ['--no-cov'] : []),
        ];
  return { runner: 'pytest', setup: [], command: stepOf(python, ...words), tests, composeFiles: [] };
}

/** A step of a script that runs the Postman collection or the shell script `path`. */
interface ScriptCall {
  readonly path: string;
  readonly step: Step;
  readonly before: readonly Step[];
}

/** Finds the steps that run such a file, those of test scripts first. Scripts that target a deployed service are left out. */
function scriptCalls(files: ProjectFiles, isWanted: (path: string) => boolean): ScriptCall[] {
  const names = Object.keys(files.scripts).filter(
    (name) => !DEPLOYED.test(name) && !/watch|debug|load|perf|bench/.test(name),
  );
  return names
    .toSorted((a, b) => Number(/test/.test(b)) - Number(/test/.test(a)))
    .flatMap((name) =>
      (stepsOfScript(files.scripts, name) ?? []).flatMap((step, i, steps) => {
        const isRunner =
          runnerIn(step.words)?.name === 'newman' || /^(ba)?sh$|\.sh$/.test(step.words[0] ?? '');
        const path = isRunner ? step.words.map((word) => posix.normalize(word)).find(isWanted) : undefined;
        if (
          path === undefined ||
          step.words.some(
            (word) => word.endsWith('.json') && DEPLOYED.test(word) && !isWanted(posix.normalize(word)),
          )
        )
          return [];
        // The test starts the service itself, so it keeps only the steps that prepare the data.
        return [
          {
            path,
            step,
            before: steps
              .slice(0, i)
              .filter(
                ({ words }) => /migrat|seed|compose/.test(words.join(' ')) && runnerIn(words) === undefined,
              ),
          },
        ];
      }),
    );
}

/** The command for a Postman collection or a shell script that no script runs. */
function defaultStep(files: ProjectFiles, path: string): Step {
  if (path.endsWith('.sh')) return stepOf(path);
  const environment = files.sources.find(
    (file) => /postman_environment\.json$/.test(file) && !DEPLOYED.test(file),
  );
  return stepOf('newman', 'run', path, ...(environment === undefined ? [] : ['-e', environment]));
}

/** The suite of a Postman collection or a shell script, with the flags and variables of the script that runs it. */
function fileSuite(files: ProjectFiles, path: string): Suite {
  const [call] = scriptCalls(files, (word) => word === path);
  const step = call?.step ?? defaultStep(files, path);
  const inputs = step.words
    .map((word) => posix.normalize(word.replace(/^--[\w-]+=/, '')))
    .filter((word) => word.endsWith('.json') && word !== path);
  // The first address in this text determines the port, so overrides come first.
  const text = [
    step.words.join(' '),
    ...Object.values(step.env),
    ...[...inputs, path].map((file) => files.read(file)),
  ].join('\n');
  const rest = {
    ...preparationOf(call?.before ?? [], files),
    tests: [{ path, access: 'needs-service', text } as const],
  };
  if (path.endsWith('.sh')) {
    const words = step.words[0]!.endsWith('.sh') ? ['bash', ...step.words] : step.words;
    return { runner: 'other', command: { ...step, words }, ...rest };
  }
  const names = new Set(
    [...text.matchAll(/"(?:raw|url|request)"\s*:\s*"(?:https?:\/\/)?\{\{([\w.-]+)\}\}/g)].map(
      ([, name]) => name!,
    ),
  );
  for (const name of names)
    if (!new RegExp(`"key"\\s*:\\s*"${name}"|--(env|global)-var[ =]${name}=`).test(text))
      files.note(
        `The collection does not define {{${name}}}. Add '--env-var', '${name}=URL' to the arguments of newman, with the service's URL on localhost.`,
      );
  return { ...commandOf(step, files), ...rest };
}

/** The deepest directory that contains all of these tests. */
function directoryOf(tests: readonly ApiTest[]): string {
  let directory = posix.dirname(tests[0]?.path ?? '.');
  while (!/^[./]+$/.test(directory) && !tests.every(({ path }) => path.startsWith(`${directory}/`)))
    directory = posix.dirname(directory);
  return directory;
}

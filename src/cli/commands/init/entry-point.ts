import { directStep, isBuild, isIrrelevant, lineOf, pythonOf, stepOf } from './commands.ts';
import type { ProjectFiles } from './project-files.ts';
import { type Step, stepsOfScript } from './script-steps.ts';

/** The scripts that may start a service. Those for development come first, because they name the source. */
const START_SCRIPTS = ['start:test', 'dev', 'start:dev', 'serve', 'start'];

/** A main block that does other work before it starts the server, such as creating tables. */
const MAIN_WITH_SETUP = /^if __name__ ?== ?.__main__.:\s+(?!import |#|port\b)\S.*\n[\s\S]*\.run\(/m;

/** Runs a Flask script without its reloader, which polls all modules every second. */
const WITHOUT_RELOADER = [
  'import flask, functools, os, runpy, sys',
  'flask.Flask.run = functools.partialmethod(flask.Flask.run, use_reloader=False)',
  'sys.path[0] = os.path.dirname(sys.argv[1])',
  'runpy.run_path(sys.argv[1], run_name="__main__")',
].join('; ');

/** The entry point of a package: its source file if a script names one, and otherwise the script. */
export function entryPointOf(files: ProjectFiles): Step | undefined {
  const names = START_SCRIPTS.filter((name) => Object.hasOwn(files.scripts, name));
  for (const name of names) {
    const steps = stepsOfScript(files.scripts, name) ?? [];
    const direct = steps.length === 0 ? undefined : directStep(steps.at(-1)!, files);
    if (direct === undefined) continue;
    for (const step of steps.slice(0, -1))
      if (!isBuild(step) && !isIrrelevant(step))
        files.note(
          `The script ${name} first runs "${lineOf(step.words)}". If the service needs that, add a run(...) before its start.`,
        );
    return direct;
  }
  return names.length === 0 ? undefined : stepOf('npm', 'run', names.at(-1)!);
}

/** The command that serves a Django, FastAPI or Flask project on a port. */
export function pythonEntryPointOf(files: ProjectFiles, port: number): Step | undefined {
  const python = pythonOf(files);
  if (files.has('manage.py'))
    return stepOf(python, 'manage.py', 'runserver', `0.0.0.0:${port}`, '--noreload');
  const address = ['--host', '0.0.0.0', '--port', String(port)];
  for (const file of files.sources.filter(
    (path) => path.endsWith('.py') && !/(^|\/)(tests?\/|test_|conftest)/.test(path),
  )) {
    const text = files.read(file);
    const [, name, framework] =
      /^(\w+)(?:: *\w+)? *= *(?:\w+\.)?(FastAPI|Starlette|Flask)\(/m.exec(text) ?? [];
    const factory = /^def (create_app|make_app|get_app\w*)\(/m.exec(text)?.[1];
    if (framework !== undefined && MAIN_WITH_SETUP.test(text))
      return framework === 'Flask' && /debug ?= ?True/.test(text)
        ? stepOf(python, '-c', WITHOUT_RELOADER, file)
        : stepOf(python, file);
    if (framework === 'Flask' || (factory !== undefined && /\bFlask\(/.test(text)))
      return stepOf(python, '-m', 'flask', '--app', file, 'run', '--no-reload', ...address);
    if (name === undefined && (factory === undefined || !/\b(FastAPI|Starlette)\(/.test(text))) continue;
    const module = file.replace(/^src\/|(\/__init__)?\.py$/g, '').replaceAll('/', '.');
    const flags = [
      ...(name === undefined ? ['--factory'] : []),
      ...(file.startsWith('src/') ? ['--app-dir', 'src'] : []),
    ];
    return stepOf(python, '-m', 'uvicorn', `${module}:${name ?? factory}`, ...flags, ...address);
  }
  return undefined;
}

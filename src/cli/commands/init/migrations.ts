import { directStep, isBuild, isIrrelevant, lineOf, pythonOf, runnable, stepOf } from './commands.ts';
import type { ProjectFiles } from './project-files.ts';
import { type Step, stepsOfScript } from './script-steps.ts';

const MIGRATION = /migrat|^(db|prisma|schema)[:-]?(push|setup|init|sync|deploy|up)(:test)?$/;

/** Marks the scripts that write migrations, undo them, or apply them elsewhere. */
const NOT_APPLYING =
  /gen(erate)?\b|create|make|new|down|revert|rollback|undo|reset|status|show|check|fresh|list|drop|prod|docker|staging|lint/;

/** Whether a command applies migrations. */
export function isMigration({ words }: Step): boolean {
  return /migrat|db[ :-]push|drizzle-kit push|schema:sync|alembic/.test(lineOf(words));
}

/** The commands that apply a project's migrations: those of a script, or else the usual command of its migration tool. */
export function migrationsOf(files: ProjectFiles, isForSuite: boolean): readonly Step[] {
  const { scripts } = files;
  const isHook = (name: string) => Object.hasOwn(scripts, /^(?:pre|post)(.+)/.exec(name)?.[1] ?? '');
  const names = Object.keys(scripts).filter(
    (name) => MIGRATION.test(name) && !NOT_APPLYING.test(name) && !isHook(name),
  );
  const rank = (name: string) =>
    /test/.test(name)
      ? 0
      : /\bdev\b/.test(`${name} ${scripts[name]}`)
        ? 3
        : /\b(run|up|latest|deploy)\b/.test(name)
          ? 1
          : 2;
  const [name] = names.toSorted((a, b) => rank(a) - rank(b));
  if (name === undefined)
    return conventionalMigration(files, isForSuite).map((step) => runnable(step, files));
  const steps = stepsOfScript(scripts, name);
  return steps === undefined ? [stepOf('npm', 'run', name)] : setupSteps(steps, files);
}

/** Keeps the steps that prepare a test, in a form that needs no terminal and no network. */
export function setupSteps(steps: readonly Step[], files: ProjectFiles): Step[] {
  return steps.flatMap((step) => {
    if (isIrrelevant(step)) return [];
    const line = lineOf(step.words);
    if (isBuild(step)) {
      files.note(`The test does not run "${line}". If a command needs its output, run it once beforehand.`);
      return [];
    }
    // These commands are interactive, and generate the client again.
    const words = /^prisma migrate dev\b/.test(line) ? ['prisma', 'migrate', 'deploy'] : step.words;
    return [directStep(step, files) ?? runnable({ ...step, words }, files)];
  });
}

/** The script that fills the database with sample data. */
export function seedScriptOf({ scripts }: ProjectFiles): string | undefined {
  return Object.keys(scripts).find(
    (name) => /seed/.test(name) && !NOT_APPLYING.test(name) && !/^(pre|post)/.test(name),
  );
}

function conventionalMigration(files: ProjectFiles, isForSuite: boolean): Step[] {
  const hasSource = (pattern: RegExp) => files.sources.some((path) => pattern.test(path));
  if (files.has('prisma/migrations')) return [stepOf('prisma', 'migrate', 'deploy')];
  if (files.has('prisma/schema.prisma')) return [stepOf('prisma', 'db', 'push')];
  const knexfile = files.sources.find((path) => /(^|\/)knexfile\./.test(path));
  if (knexfile !== undefined) {
    const environment = isForSuite && /\btest['"]?\s*:/.test(files.read(knexfile)) ? ['--env', 'test'] : [];
    return [
      stepOf(
        'knex',
        'migrate:latest',
        ...(knexfile.includes('/') ? ['--knexfile', knexfile] : []),
        ...environment,
      ),
    ];
  }
  if (hasSource(/^drizzle\.config\./)) return [stepOf('drizzle-kit', 'push', '--force')];
  if (files.dependsOn('sequelize-cli') && hasSource(/migrations\//))
    return [stepOf('sequelize', 'db:migrate', ...(isForSuite ? ['--env', 'test'] : []))];
  if (files.has('alembic.ini')) return [stepOf(pythonOf(files), '-m', 'alembic', 'upgrade', 'head')];
  if (files.has('migrations/alembic.ini')) return [stepOf(pythonOf(files), '-m', 'flask', 'db', 'upgrade')];
  return files.has('manage.py') ? [stepOf(pythonOf(files), 'manage.py', 'migrate')] : [];
}

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';
import { errorMessage } from '../../../core/controller/settle.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';

/** Names with their values, such as environment variables or the scripts of a package. */
export type Variables = Readonly<Record<string, string>>;

const SKIPPED_DIRECTORY =
  /^(\..*|node_modules|dist|build|out|coverage|vendor|venv|env|__pycache__|site-packages)$/;
const SOURCE_FILE = /\.([cm]?[jt]sx?|py|json|sh|ini|ya?ml)$/;
const PYTHON_MANIFEST = /^(pyproject\.toml|Pipfile|setup\.(py|cfg)|.*requirements.*\.(txt|in))$/;

/** Limits that keep `momus init` quick in a large repository. */
const MAX_SOURCES = 20_000;
const MAX_DEPTH = 8;
const MAX_FILE_SIZE = 1_000_000;

/** The files of the project in a directory. Paths are relative to that directory, with forward slashes. */
export class ProjectFiles {
  readonly directory: string;
  /** The scripts of package.json. */
  readonly scripts: Variables;
  /** The files that the test is derived from. */
  readonly used = new Set<string>();
  /** Notes on the parts that the user has to check or complete. */
  readonly notes: string[] = [];
  /** This directory and its parents up to the root of the workspace, nearest first. */
  private readonly levels: readonly string[];
  private readonly dependencies: ReadonlySet<string>;
  private listed: readonly string[] | undefined;

  constructor(directory: string) {
    this.directory = resolve(directory);
    this.levels = this.workspaceLevels();
    const manifest = this.readJson('package.json');
    this.scripts = Object.fromEntries(
      Object.entries(manifest.scripts ?? {}).filter(([, script]) => typeof script === 'string'),
    ) as Variables;
    const python = [
      ...this.namesIn('.').filter((name) => PYTHON_MANIFEST.test(name)),
      ...this.pathsIn('requirements'),
    ];
    this.dependencies = new Set([
      ...Object.keys({ ...(manifest.dependencies as object), ...(manifest.devDependencies as object) }),
      ...python.flatMap(
        (file) =>
          this.read(file)
            .replace(/#.*/g, '')
            .toLowerCase()
            .match(/[a-z][\w-]*/g) ?? [],
      ),
    ]);
  }

  /** Whether the project depends on one of these npm or Python packages. */
  dependsOn(...names: readonly string[]): boolean {
    return names.some((name) => this.dependencies.has(name));
  }

  has(path: string): boolean {
    return existsSync(resolve(this.directory, path));
  }

  /** Returns a file's text without a byte order mark, or an empty string if it is missing or very large. */
  read(path: string): string {
    try {
      const file = resolve(this.directory, path);
      if (statSync(file).size > MAX_FILE_SIZE) return '';
      return new TextDecoder().decode(readFileSync(file));
    } catch {
      return '';
    }
  }

  /** The sorted paths of a directory's entries. The list is empty if it is not a directory. */
  pathsIn(directory: string): string[] {
    return this.namesIn(directory).map((name) => posix.join(directory, name));
  }

  /** The entries with a matching name, in this directory and then in those of its workspace. */
  findUpwards(name: RegExp, subdirectory = '.'): string[] {
    return this.levels
      .flatMap((level) => this.pathsIn(posix.join(level, subdirectory)))
      .filter((path) => name.test(posix.basename(path)));
  }

  /** The project's own source and configuration files, shallowest first. */
  get sources(): readonly string[] {
    if (this.listed !== undefined) return this.listed;
    const files: string[] = [];
    const directories = ['.'];
    for (const directory of directories) {
      if (files.length > MAX_SOURCES || directories.length > MAX_SOURCES) break;
      for (const name of this.namesIn(directory)) {
        const path = posix.join(directory, name);
        if (SOURCE_FILE.test(name)) files.push(path);
        else if (!SKIPPED_DIRECTORY.test(name) && path.split('/').length < MAX_DEPTH) directories.push(path);
      }
    }
    return (this.listed = files);
  }

  /** Whether the directory has the manifest of a Node.js or Python project. */
  get isProject(): boolean {
    return this.namesIn('.').some((name) => name === 'package.json' || PYTHON_MANIFEST.test(name));
  }

  note(text: string): void {
    if (!this.notes.includes(text)) this.notes.push(text);
  }

  private namesIn(directory: string): string[] {
    try {
      return readdirSync(resolve(this.directory, directory)).sort();
    } catch {
      return [];
    }
  }

  private readJson(path: string): Readonly<Record<string, unknown>> {
    try {
      return JSON.parse(this.read(path) || '{}') ?? {};
    } catch (error) {
      throw new UsageError(`${path}: ${errorMessage(error)}`);
    }
  }

  private workspaceLevels(): string[] {
    const directories = [this.directory];
    while (directories.length < 4 && !existsSync(join(directories.at(-1)!, '.git')))
      directories.push(dirname(directories.at(-1)!));
    const root = directories.findLastIndex((one) =>
      ['.git', 'package.json'].some((name) => existsSync(join(one, name))),
    );
    return directories.slice(0, Math.max(root, 0) + 1).map((_, up) => posix.join('.', '../'.repeat(up), '.'));
  }
}

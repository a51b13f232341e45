import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { own } from '../../core/world/own.ts';
import { isFile } from '../../store/plain-file.ts';

/** Maps each command to the Debian package that provides it. */
export type PackageTable = Readonly<Record<string, string>>;

/** Languages and tools that tests often start. */
export const USUAL_PROGRAMS: PackageTable = {
  python3: 'python3',
  python: 'python-is-python3',
  ruby: 'ruby',
  perl: 'perl',
  php: 'php-cli',
  java: 'default-jre-headless',
  curl: 'curl',
  nginx: 'nginx-light',
  haproxy: 'haproxy',
  sqlite3: 'sqlite3',
  'redis-cli': 'redis-tools',
  psql: 'postgresql-client',
};

/** A program that the simulator cannot run natively, and must trace. */
export interface RealProgram {
  readonly name: string;
  /** The Debian package that it needs. Undefined if there is none or it is unknown. */
  readonly package: string | undefined;
}

const STARTED = /\.(?:start|run)\(\s*(['"`])([^'"`\n]+)\1/g;
const IMPORTED = /\b(?:from|import|import\(|require\()\s*(['"])(\.{1,2}\/[^'"\n]+)\1/g;
const WITH_IMAGES = /(?<![\w.])compose\(|\bhost\([^)]*\broot:/;

/** The number of leading bytes to read, to detect an ELF header or a shebang. */
const BEGINNING = 128;

/**
 * The real programs that a test file or its relative imports start, found by a text search. The image is built before the
 * test runs, so computed names are missed.
 */
export function programsIn(testFile: string, known: PackageTable): RealProgram[] {
  const found = new Map<string, RealProgram>();
  const files = new Set([testFile]);
  for (const file of files) {
    if (!isFile(file)) continue;
    const text = readFileSync(file, 'utf8').replace(/^\s*(\/\/|\/?\*).*/gm, '');
    for (const [, , path] of text.matchAll(IMPORTED)) {
      const imported = resolve(dirname(file), path!);
      for (const one of [imported, imported.replace(/js$/, 'ts'), `${imported}.ts`, `${imported}.js`])
        files.add(one);
    }
    if (WITH_IMAGES.test(text)) found.set('images', { name: 'container images', package: undefined });
    for (const [, , name] of text.matchAll(STARTED)) {
      const program = realProgram(name!, dirname(testFile), known);
      if (program !== undefined) found.set(name!, program);
    }
  }
  return [...found.values()];
}

/** The program for a command name or a path relative to `folder`. Undefined for Node.js programs and non-programs. */
export function realProgram(name: string, folder: string, known: PackageTable): RealProgram | undefined {
  const its = own(known, name);
  if (its !== undefined) return { name, package: its };
  const beginning = beginningOf(resolve(folder, name));
  if (beginning.startsWith('\x7fELF')) return { name, package: undefined };
  const [, language] = /^#!\s*\S*\/(?:env\s+(?:-S\s+)?)?([\w.-]+)/.exec(beginning) ?? [];
  if (language === undefined || /^(node|tsx|ts-node)$/.test(language)) return undefined;
  return { name, package: own(known, language) };
}

function beginningOf(path: string): string {
  if (!isFile(path)) return '';
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(BEGINNING);
    return bytes.toString('latin1', 0, readSync(file, bytes));
  } finally {
    closeSync(file);
  }
}

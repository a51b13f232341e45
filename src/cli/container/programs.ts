import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { own } from '../../core/world/own.ts';
import { isFile } from '../../store/plain-file.ts';

/** Maps each command to the Debian package that provides it. */
export type PackageTable = Readonly<Record<string, string>>;

/** Languages and tools that tests often start. */
export const COMMON_PROGRAMS: PackageTable = {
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
  /** The Debian package that the program needs. Undefined if it needs no package, or the package is unknown. */
  readonly package: string | undefined;
}

const START_CALL = /\.(?:start|run)\(\s*(['"`])([^'"`\n]+)\1/g;
const RELATIVE_IMPORT = /\b(?:from|import|import\(|require\()\s*(['"])(\.{1,2}\/[^'"\n]+)\1/g;
const USES_IMAGES = /(?<![\w.])compose\(|\bhost\([^)]*\broot:/;

/** The number of leading bytes to read, to detect an ELF header or a shebang. */
const HEADER_BYTES = 128;

/**
 * Lists the real programs that a test file or its relative imports start. The image is built before the test runs, so
 * this is a text search, and it misses computed names.
 */
export function programsIn(testFile: string, packageTable: PackageTable): RealProgram[] {
  const found = new Map<string, RealProgram>();
  const files = new Set([testFile]);
  for (const file of files) {
    if (!isFile(file)) continue;
    const text = readFileSync(file, 'utf8').replace(/^[^\S\r\n]*(\/\/|\/?\*).*/gm, '');
    for (const [, , path] of text.matchAll(RELATIVE_IMPORT)) {
      const imported = resolve(dirname(file), path!);
      for (const candidate of [imported, imported.replace(/js$/, 'ts'), `${imported}.ts`, `${imported}.js`])
        files.add(candidate);
    }
    if (USES_IMAGES.test(text)) found.set('images', { name: 'container images', package: undefined });
    for (const [, , name] of text.matchAll(START_CALL)) {
      const program = realProgram(name!, dirname(testFile), packageTable);
      if (program !== undefined) found.set(name!, program);
    }
  }
  return [...found.values()];
}

/**
 * Resolves a command name, or a path relative to `folder`. Returns undefined for Node.js programs and for files that are
 * not programs.
 */
export function realProgram(
  name: string,
  folder: string,
  packageTable: PackageTable,
): RealProgram | undefined {
  const debianPackage = own(packageTable, name);
  if (debianPackage !== undefined) return { name, package: debianPackage };
  const header = readHeader(resolve(folder, name));
  if (header.startsWith('\x7fELF')) return { name, package: undefined };
  const [, interpreter] = /^#!\s*\S*\/(?:env\s+(?:-S\s+)?)?([\w.-]+)/.exec(header) ?? [];
  if (interpreter === undefined || /^(node|tsx|ts-node)$/.test(interpreter)) return undefined;
  return { name, package: own(packageTable, interpreter) };
}

function readHeader(path: string): string {
  if (!isFile(path)) return '';
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(HEADER_BYTES);
    return bytes.toString('latin1', 0, readSync(file, bytes));
  } finally {
    closeSync(file);
  }
}

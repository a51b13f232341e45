import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { RunManifest } from '../../src/store/run-folder.ts';
import { ROOT } from '../source-files.ts';

/** Runs the command in a process of its own, in a project, with these variables added to the shell. Line breaks in its output become spaces. */
export async function inShell(
  folder: string,
  env: Readonly<Record<string, string>>,
  ...args: readonly string[]
): Promise<{ readonly code: number | undefined; readonly text: string }> {
  const more = args[0] === 'test' ? ['--no-report', '--seed', '1'] : [];
  const { exitCode, all } = await execa(process.execPath, [join(ROOT, 'bin/momus.mjs'), ...args, ...more], {
    ...{ cwd: folder, env: { NO_COLOR: '1', ...env } },
    ...{ reject: false, all: true },
  } as const);
  return { code: exitCode, text: all.replace(/\s*\n\s*/g, ' ') };
}

/** The only run in the store of a project. */
export function storedRun(folder: string): {
  readonly id: string;
  readonly spec: string;
  readonly manifest: RunManifest;
} {
  const [id = ''] = readdirSync(join(folder, '.momus/runs'));
  const textOf = (file: string) => readFileSync(join(folder, '.momus/runs', id, file), 'utf8');
  return { id, spec: textOf('spec.yaml'), manifest: JSON.parse(textOf('run.json')) };
}

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { statUserPath } from '../../core/runtime/stat-user-path.ts';
import { formatRegression, formatSpec, isSameSpec } from '../../core/spec/file/format.ts';
import type { PastFailure } from '../../core/spec/past-failure.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';

const SPEC_NAME = /\.ya?ml$/;

/** The spec files in a directory and its subdirectories, sorted by name, or the one file that `dir` names. Throws a `UsageError` if there is none. */
export function savedSpecs(dir: string): string[] {
  const stats = statUserPath(dir);
  if (stats === undefined)
    throw new UsageError(`${dir}: no such directory; momus save RUN ${dir} creates it and puts a spec there`);
  if (stats.isFile() && SPEC_NAME.test(dir)) return [dir];
  if (!stats.isDirectory()) throw new UsageError(`${dir}: is not a directory or a spec file (*.yaml)`);
  const files = specsBelow(dir);
  if (files.length === 0)
    throw new UsageError(`${dir}: has no spec files (*.yaml); momus save RUN ${dir} puts one there`);
  return files.sort();
}

/** Skips hidden directories, such as a store, and installed packages. Subdirectories may hold other YAML files, such as compose files. */
function specsBelow(dir: string, visited = new Set<string>()): string[] {
  if (visited.has(realpathSync(dir))) return [];
  visited.add(realpathSync(dir));
  return readdirSync(dir).flatMap((name) => {
    const path = join(dir, name);
    if (SPEC_NAME.test(name)) return path;
    const isSearched = !/^(\.|node_modules$)/.test(name) && statUserPath(path)?.isDirectory();
    return isSearched ? specsBelow(path, visited).filter(namesSystem) : [];
  });
}

function namesSystem(file: string): boolean {
  return /\bsystem["']?\s*:/.test(readFileSync(file, 'utf8').replaceAll('\0', ''));
}

/** Identifies a spec in the file of the test to which it was shrunk. */
export function digestOf(spec: TestSpec, { semantics }: PastFailure): string {
  return `sha256:${createHash('sha256')
    .update(formatSpec(spec, { anomalies: [], semantics }))
    .digest('hex')
    .slice(0, 12)}`;
}

/**
 * Picks the file for a test: the first of `name.yaml`, `name-2.yaml` ... that is unused or already holds the test, shrunk or not.
 * `origin` is the path from which the test was read.
 */
export function chooseFile(
  dir: string,
  name: string,
  spec: TestSpec,
  past: PastFailure,
  origin: string,
): { readonly file: string; readonly isNew: boolean } {
  const { anomalies } = past;
  const forms = [formatRegression, formatSpec].map((format) => withoutStamp(format(spec, { anomalies })));
  for (let n = 1; ; n++) {
    const file = join(dir, `${n === 1 ? name : `${name}-${n}`}.yaml`);
    if (!existsSync(file)) return { file, isNew: true };
    const text = withoutStamp(readFileSync(file, 'utf8').replace(/^(#.*\n)+/, ''));
    const isSame = text.includes(digestOf(spec, past)) || forms.some((form) => isSameSpec(text, form));
    if (isSame || resolve(file) === resolve(origin)) return { file, isNew: false };
  }
}

/** A test stays the same when another release saves it. */
function withoutStamp(text: string): string {
  return text.replace(/^semantics: \d+\n/m, '');
}

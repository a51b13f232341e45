import { relative, sep } from 'node:path';

/** A relative path with forward slashes, which is the same on every platform. */
export function pathFrom(directory: string, path: string): string {
  return relative(directory, path).replaceAll(sep, '/');
}

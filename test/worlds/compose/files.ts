import { join } from 'node:path';
import { type ComposeOptions, readCompose } from '../../../src/worlds/compose/read/read-compose.ts';
import { project } from '../node/project.ts';

/** Reads `compose.yaml`, or those that are named, in a folder with these files. */
export function read(
  files: string | Readonly<Record<string, string>>,
  { env = {}, ...options }: ComposeOptions = {},
  names: readonly string[] = ['compose.yaml'],
) {
  const folder = project(typeof files === 'string' ? { 'compose.yaml': files } : files);
  const paths = names.map((name) => join(folder, name));
  return readCompose(paths, { env, ...options });
}

/** What is wrong with them, a line for each mistake, without the folder. */
export function refusal(files: Parameters<typeof read>[0], options?: ComposeOptions): string[] {
  try {
    read(files, options);
  } catch (error) {
    return (error as Error).message.replaceAll(/\/\S*momus-program-\w+\//g, '').split('\n');
  }
  throw new Error('nothing was refused');
}

import { homedir } from 'node:os';
import { join } from 'node:path';

/** A directory among the caches of the current user. */
export function userCache(name: string): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'momus', name);
}

/** The directory of Node's compile cache. Node's default is in the temporary directory, where another user could plant code. */
export const COMPILE_CACHE = process.env.NODE_COMPILE_CACHE || userCache('compile');

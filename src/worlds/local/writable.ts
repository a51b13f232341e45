import { accessSync, constants } from 'node:fs';

/** Whether this process can read and write a file or directory. */
export function writable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK | constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

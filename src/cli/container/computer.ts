import { homedir } from 'node:os';

/** The user's computer, as plain data, so that tests can emulate macOS and Windows. */
export interface Computer {
  readonly platform: NodeJS.Platform;
  readonly cwd: string;
  readonly home: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly user: User;
}

export interface User {
  readonly uid: number;
  readonly gid: number;
}

export const ROOT_USER: User = { uid: 0, gid: 0 };

/** The UID and GID to use on Windows. Windows has no such IDs, and its shared directories accept any value. */
const ANY_USER = 1000;

export function thisComputer(): Computer {
  const { platform, env } = process;
  const user = { uid: process.getuid?.() ?? ANY_USER, gid: process.getgid?.() ?? ANY_USER };
  return { platform, env, user, cwd: process.cwd(), home: homedir() };
}

/** Formats a user for `--user`: `501:20`. */
export function userFlag({ uid, gid }: User): string {
  return `${uid}:${gid}`;
}

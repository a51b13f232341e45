import { homedir } from 'node:os';

/** The computer on which the user has typed the command, as plain data: tests stand in for macOS and Windows with it. */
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

/** Windows has no such numbers, and its shared folders take any. */
const ANY_USER = 1000;

export function thisComputer(): Computer {
  const { platform, env } = process;
  const user = { uid: process.getuid?.() ?? ANY_USER, gid: process.getgid?.() ?? ANY_USER };
  return { platform, env, user, cwd: process.cwd(), home: homedir() };
}

/** A user as engines take it: `501:20`. */
export function userFlag({ uid, gid }: User): string {
  return `${uid}:${gid}`;
}

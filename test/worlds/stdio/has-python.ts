import { spawnSync } from 'node:child_process';

/** Nothing but Node and the operating system is expected to be there. */
export const hasPython = spawnSync('python3', ['--version']).status === 0;

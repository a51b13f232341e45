type Command = readonly [program: string, ...args: string[]];

/** Returns an idempotent command that empties a directory, and then copies the contents of `source` into it. */
export type ReplaceDirectory = (directory: string, source?: string) => Command;

/** `cp -a` also copies extended attributes and hard links. */
export const replaceWithShell: ReplaceDirectory = (directory, source = '') => [
  'sh',
  '-c',
  'mkdir -p "$1" && find "$1/" -mindepth 1 -delete && { [ -z "$2" ] || cp -a "$2/." "$1"; }',
  'sh',
  directory,
  source,
];

/** The simulator runs only Node.js programs. */
export const replaceWithNode: ReplaceDirectory = (directory, source = '') => [
  'node',
  '-e',
  `const fs = require('node:fs');
  const [directory, source] = ${JSON.stringify([directory, source])};
  fs.mkdirSync(directory, { recursive: true });
  const empty = (parent) => {
    for (const entry of fs.readdirSync(parent, { withFileTypes: true })) {
      const path = parent + '/' + entry.name;
      if (entry.isDirectory()) empty(path);
      (entry.isDirectory() ? fs.rmdirSync : fs.unlinkSync)(path);
    }
  };
  empty(directory);
  if (source) fs.cpSync(source, directory, { recursive: true, verbatimSymlinks: true });`,
];

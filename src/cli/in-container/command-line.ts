import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import type { Computer } from '../container/computer.ts';
import type { Shared } from '../container/mounts.ts';
import { containerPath, pathsOf } from '../container/paths.ts';
import { IN_CONTAINER_FLAG } from '../flags/flags.ts';

/** A path in a command line, as it was typed. */
export interface TypedPath {
  readonly typed: string;
  /** Whether the command reads the path, creates it as a file, or writes into it as a directory. */
  readonly use: 'reads' | 'makes' | 'fills';
}

/** The flags that name an input file. All other file flags name an output. */
const INPUT_FLAGS = ['spec', 'bin'];

/**
 * Finds the paths among the flags and arguments of a command. Path flags are recognized by placeholders such as `<dir>`
 * and `<file.xml>`.
 */
export function pathsIn(command: Command): TypedPath[] {
  const flagPaths = command.options.flatMap((option): TypedPath[] => {
    const typed: unknown = command.getOptionValue(option.attributeName());
    const [, kind] = /[<[](dir|file)\b/.exec(option.flags) ?? [];
    if (typeof typed !== 'string' || kind === undefined) return [];
    return [
      { typed, use: kind === 'dir' ? 'fills' : INPUT_FLAGS.includes(option.name()) ? 'reads' : 'makes' },
    ];
  });
  const argumentPaths = command.registeredArguments.flatMap((argument, i): TypedPath[] => {
    const typed = command.args[i];
    if (typed === undefined || argument.variadic) return [];
    return [{ typed, use: command.name() === 'save' && argument.name() === 'dir' ? 'fills' : 'reads' }];
  });
  return [...flagPaths, ...argumentPaths];
}

/**
 * Returns the mounts that the container needs for these paths. For a path that does not exist yet, its nearest existing
 * ancestor is mounted.
 */
export function sharedFor(
  paths: readonly TypedPath[],
  { platform, cwd }: Computer,
  exists: (path: string) => boolean = existsSync,
): Shared[] {
  const { resolve, dirname } = pathsOf(platform);
  const nearest = (path: string): string =>
    exists(path) || dirname(path) === path ? path : nearest(dirname(path));
  return paths.flatMap(({ typed, use }): Shared[] => {
    const path = resolve(cwd, typed);
    // Skip inputs that do not exist, since an argument may be a name rather than a path. Inputs are writable, because reports
    // go into a run's directory.
    if (use === 'reads') return exists(path) ? [{ path, isWritable: true }] : [];
    return [{ path: nearest(use === 'makes' ? dirname(path) : path), isWritable: true }];
  });
}

/** Builds the command line for the container. It drops `--in-container`, translates paths, and appends `overrides`. */
export function innerArgs(
  argv: readonly string[],
  paths: readonly TypedPath[],
  overrides: readonly string[],
  platform: NodeJS.Platform,
): string[] {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  const translated = argv
    .slice(0, end)
    .filter((arg) => arg !== IN_CONTAINER_FLAG)
    .map((arg) => {
      const [, flag = '', value = ''] = /^(--[\w-]+=)?(.*)$/s.exec(arg)!;
      // Workloads, nemeses and checkers may be files too.
      const isPath = paths.some(({ typed }) => typed === value) || /^([a-z]:[\\/]|\.{1,2}\\)/i.test(value);
      return isPath ? `${flag}${containerPath(value, platform)}` : arg;
    });
  return [...translated, ...overrides, ...argv.slice(end)];
}

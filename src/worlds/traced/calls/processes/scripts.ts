import { closeSync, readSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { openAnyway } from '../../../local/disk/open-anyway.ts';
import type { Executable } from '../../disk/executables.ts';
import { lookBehind } from '../../disk/look-at.ts';
import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { MachineFiles } from '../../kernel/files/machine-files.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { PROCESSOR } from '../../processors/this-processor.ts';
import type { Command } from '../../trace/launch.ts';
import { miss } from '../refusals.ts';

const BINPRM_BUF_SIZE = 256;

/** Arguments that such a script may have: as many as the memory has room for that a program shares with Momus. */
const MAX_ARGUMENTS = 6_000;

const EXECUTABLE = 0o111;

/** Scripts whose interpreters are scripts, at most (execve(2)). */
const MAX_SCRIPTS = 5;

/** The program that runs a script, and its first arguments: its name, and what the first line of the script gives it. */
interface Interpreter {
  readonly real: string;
  readonly args: readonly string[];
}

/**
 * The interpreter of a script that lies in a folder which each machine has for itself: the real kernel would look for it on the real disk. Null where that finds the right one.
 */
export function interpreterOf(real: string, files: MachineFiles): Interpreter | null {
  const line = outside(() => firstLine(real));
  const [, named, option] = /^#![ \t]*(\/[^ \t\n]*)[ \t]*([^\n]*?)[ \t]*(?:\n|$)/.exec(line) ?? [];
  if (named === undefined) return null;
  const view = files.hasRoot ? undefined : files.host?.view;
  if (view !== undefined && outside(() => files.isOfHost(named))) outside(() => view.addProgram(named));
  const path = view?.seen(named) ?? named;
  const interpreter = files.real(path);
  if (!files.hasRoot && outside(() => isSameFile(interpreter, path))) return null;
  return { real: padded(interpreter, files), args: option ? [path, option] : [path] };
}

/** The file that the real kernel is to run for a program of an image. */
interface RootCommand extends Executable {
  /** The arguments of the interpreter of a script that come before those behind the first one; null: it is no script. */
  readonly before: readonly string[] | null;
}

/** Finds what the real kernel is to run for a program of an image. `path`: one without links. `given`: how the program is called. */
function commandInRoot(path: string, given: string, files: MachineFiles): RootCommand {
  let found = path;
  let called = given.startsWith('/') ? given : path;
  let before: string[] | null = null;
  for (let scripts = 0; scripts < MAX_SCRIPTS; scripts++) {
    const interpreter = interpreterOf(files.place(found), files);
    if (interpreter === null) break;
    before = [...interpreter.args, ...(before ?? [given])];
    called = interpreter.args[0]!;
    found = files.find(called, { last: true }).path;
  }
  return { ...files.executable(found, called), before };
}

/** Finds what the real kernel is to run for the first program of a command; a text says why that can't be run. */
export function firstCommand(
  { path, args }: Command,
  files: MachineFiles,
): Pick<Command, 'path' | 'args'> | string {
  // Nothing can be written to the process that would let it find another path.
  const name = files.seen(path);
  const program = files.find(name, { last: true });
  if (files.hasRoot) {
    const { foreign, before, ...found } = commandInRoot(program.path, name, files);
    if (foreign !== null)
      return `${name} can't be run: it is a program for ${foreign}, and this machine runs those for ${PROCESSOR.name}\n`;
    return { path: padded(found.path, files), args: before === null ? args : [...before, ...args.slice(1)] };
  }
  const interpreter = interpreterOf(program.real, files);
  return interpreter === null
    ? { path: files.host ? executablePath(name, files) : program.isSame ? path : program.real, args }
    : { path: interpreter.real, args: [...interpreter.args, name, ...args.slice(1)] };
}

/** Arguments of execve(2) by which a program of an image begins. `place`: the argument with the path, which is followed by that with the arguments. */
export function inRoot(thread: Thread, place: number, path: string): Record<number, number> {
  const { machine } = thread.process;
  const given = place === 0 ? thread.text(thread.argument(place)) : path;
  const { foreign, before, ...command } = outside(() => commandInRoot(path, given, machine.files));
  if (foreign !== null) {
    throw new CallError(miss(thread, `${path}, a program for ${foreign}`, ERRNO.ENOEXEC));
  }
  if (before === null) return { [place]: machine.page.say(padded(command.path, machine.files)) };
  return withArguments(thread, place, padded(command.path, machine.files), before);
}

/** Arguments of execve(2) by which such an interpreter begins; null: the script has none. `place`: the argument with the path, which is followed by that with the arguments. */
export function interpreted(thread: Thread, place: number, real: string): Record<number, number> | null {
  const { disk, files } = thread.process.machine;
  const interpreter = interpreterOf(real, files);
  if (interpreter === null) return null;
  outside(() => disk.running(interpreter.real));
  // A path that leads from a descriptor (execveat(2)) would mean nothing to the interpreter.
  const name = place === 0 ? thread.text(thread.argument(place)) : files.seen(real);
  return withArguments(thread, place, interpreter.real, [...interpreter.args, name]);
}

/** Puts the path of an interpreter, and its first arguments, where the kernel reads them. */
function withArguments(
  thread: Thread,
  place: number,
  path: string,
  before: readonly string[],
): Record<number, number> {
  const { page } = thread.process.machine;
  const texts = [path, ...before];
  const strings = texts.map((text) => Buffer.from(`${text}\0`));
  // The script stands for its own name.
  const rest = argumentsAt(thread, thread.argument(place + 1)).slice(1);
  const words = Buffer.alloc(8 * (texts.length + rest.length));
  const begin = page.put(Buffer.concat([words, ...strings]));
  const addresses: number[] = [];
  let at = begin + words.length;
  for (const { length } of strings) {
    addresses.push(at);
    at += length;
  }
  const given = [...addresses.slice(1).map(BigInt), ...rest, 0n];
  page.put(Buffer.from(BigUint64Array.from(given).buffer));
  return { [place]: addresses[0]!, [place + 1]: begin };
}

/** Whether both paths lead to one file, as `/bin/sh` and `/usr/bin/sh` do. */
function isSameFile(one: string, other: string): boolean {
  const [a, b] = [lookBehind(one), lookBehind(other)];
  return one === other || (a !== null && a?.ino === b?.ino && a?.dev === b?.dev);
}

/** Where the arguments stand that a program gives to another. Fails the call where they are too many: programs such as xargs then try it with fewer. */
function argumentsAt(thread: Thread, address: number): bigint[] {
  const found: bigint[] = [];
  for (let at = address; at !== 0; at += 8) {
    const word = thread.copy(at, 8).readBigUInt64LE(0);
    if (word === 0n) break;
    if (found.push(word) > MAX_ARGUMENTS) throw new CallError(ERRNO.E2BIG);
  }
  return found;
}

/** The beginning of a file that may be run; nothing of others, which the real kernel refuses. */
function firstLine(path: string): string {
  const about = lookBehind(path);
  if (!about?.isFile() || (about.mode & EXECUTABLE) === 0) return '';
  const file = openAnyway(path, 'r');
  try {
    const bytes = Buffer.alloc(BINPRM_BUF_SIZE);
    return bytes.toString('utf8', 0, readSync(file, bytes, 0, BINPRM_BUF_SIZE, 0));
  } finally {
    closeSync(file);
  }
}

/** The length to which `padded` extends paths. */
const PADDED_BYTES = 512;

/** Extends a real path with leading slashes. The kernel copies it onto a new program's stack, so its length would shift every address there. */
function padded(real: string, files: MachineFiles): string {
  if (files.host === null || files.seen(real) === real) return real;
  return '/'.repeat(Math.max(1, PADDED_BYTES - Buffer.byteLength(real))) + real;
}

/** The real path by which to execute the program at an absolute virtual path. A final symlink is kept if possible, since it names the process. */
export function executablePath(path: string, files: MachineFiles): string {
  const target = files.realTarget(path);
  const named = outside(() => files.host!.behindLink(files.real(path)));
  return padded(outside(() => isSameFile(named, target)) ? named : target, files);
}

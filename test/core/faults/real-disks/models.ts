// The disks of the three kinds of programs, behind the interface that real file systems have in this test.
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { DURABILITY, type FileSystemKind } from '../../../../src/core/faults/durability.ts';
import { removeTree } from '../../../../src/core/runtime/remove.ts';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { randomOf } from '../../../../src/core/world/random.ts';
import { FileError } from '../../../../src/worlds/node/files/file-error.ts';
import { FileSystem } from '../../../../src/worlds/node/files/file-system.ts';
import { type Inode, namesIn } from '../../../../src/worlds/node/files/inode.ts';
import { find } from '../../../../src/worlds/node/files/lookup.ts';
import * as names from '../../../../src/worlds/node/files/names.ts';
import { type OpenFile, open } from '../../../../src/worlds/node/files/open-file.ts';
import { SimDisk } from '../../../../src/worlds/sim/disk.ts';
import type { MachineDisk } from '../../../../src/worlds/sim/machine.ts';
import { ProcLinks } from '../../../../src/worlds/traced/disk/proc-links.ts';
import { type FinishChange, VolatileFiles } from '../../../../src/worlds/traced/disk/volatile-files.ts';
import { idOf } from '../../../../src/worlds/traced/disk/volatile-names.ts';
import { type Calls, stepsOf, type Tree, treeIn } from './steps.ts';

export interface Model {
  readonly calls: Calls;
  readonly disk: MachineDisk;
  tree(): Tree;
  end?(): void;
}

/** Makes an empty disk. The seed also sets the phase of the kernel's timers. */
export type MakeModel = (kind: FileSystemKind, seed: number) => Model;

const { O_CREAT, O_RDWR, O_TRUNC } = fs.constants;

/** The calls that are the same for all models. A model must allow for a write-back at any time, so it is not told of one. */
function commonCalls(disk: MachineDisk, clock = { now: 0 }) {
  return {
    writeBack() {},
    fill() {
      disk.policy = { ...disk.policy, full: true };
    },
    sleep(seconds: number) {
      clock.now += seconds * SECOND;
    },
  };
}

/** The file system of simulated Node.js programs. */
export const nodeModel: MakeModel = (kind, seed) => {
  const clock = { now: 0 };
  const disk = new FileSystem({
    kind,
    random: randomOf(seed),
    now: () => clock.now,
    wallClock: () => 0,
  });
  const calls: Calls<OpenFile> = {
    ...commonCalls(disk, clock),
    open: (path, truncates) => open(disk, `/${path}`, O_CREAT | O_RDWR | (truncates ? O_TRUNC : 0), 0o644),
    close: (file) => file.close(),
    size: ({ inode }) => inode.data!.size,
    write: (file, bytes, at) => file.write(bytes, at),
    truncate: (file, size) => file.truncate(size),
    // Node.js has no fallocate. In a power loss it is the same as a truncation to a larger size.
    allocate: (file, size) => file.truncate(Math.max(size, file.inode.data!.size)),
    sync: (path, dataOnly) => disk.finishSync(disk.beginSync(find(disk.root, `/${path}`), { dataOnly })),
    syncAll: () => disk.syncAll(),
    rename: (from, to) => names.rename(disk, `/${from}`, `/${to}`),
    link: (from, to) => names.link(disk, `/${from}`, `/${to}`),
    remove: (path) => names.unlink(disk, `/${path}`),
    mkdir: (path) => names.mkdir(disk, `/${path}`, 0o755),
  };
  const entriesOf = (directory: Inode, prefix: string): (readonly [string, Uint8Array | null])[] =>
    [...namesIn(directory)].flatMap(([name, inode]) =>
      inode.data === null
        ? [[prefix + name, null] as const, ...entriesOf(inode, `${prefix}${name}/`)]
        : [[prefix + name, inode.data.copy(0, inode.data.size)] as const],
    );
  return { calls, disk, tree: () => new Map(entriesOf(disk.root, '')) };
};

/** The disk of traced programs, called as the handlers of their system calls do. */
export const tracedModel: MakeModel = (kind, seed) => {
  const clock = { now: 0 };
  const scratch = fs.mkdtempSync(join(fs.realpathSync(tmpdir()), 'momus-disk-'));
  const at = (path: string) => join(scratch, 'files', path);
  fs.mkdirSync(at('.'));
  const disk = new VolatileFiles({
    ...{ folder: at('.'), removed: join(scratch, 'removed'), memory: join(scratch, 'memory') },
    ...{ fileSystem: kind, random: randomOf(seed), now: () => clock.now, links: new ProcLinks(() => false) },
    ...{ seen: (path) => path, shown: (path) => path, mappedInodes: () => new Set(), onPowerLoss() {} },
  });
  const change = (made: FinishChange, act: () => void) => {
    try {
      act();
    } catch (error) {
      made(false);
      throw error;
    }
    made(true);
  };
  const failIf = (isRefused: boolean) => {
    if (isRefused) throw new FileError('ENOSPC');
  };
  const calls: Calls<string> = {
    ...commonCalls(disk, clock),
    open(path, truncates) {
      failIf(disk.nameCallFails('create', at(path)));
      change(disk.creating(at(path)), () => fs.appendFileSync(at(path), ''));
      if (truncates) disk.resize(at(path), 0);
      return at(path);
    },
    close: (file) => disk.closing(file),
    size: (file) => fs.statSync(file).size,
    write(file, bytes, offset) {
      const fitting = disk.admit(fs.statSync(file), offset, bytes.length);
      failIf(disk.space.writeFails(bytes.length, fitting));
      disk.write(file, bytes.subarray(0, fitting), offset);
      return fitting;
    },
    truncate(file, size) {
      failIf(size > fs.statSync(file).size && disk.space.callFails('grow'));
      disk.resize(file, size);
    },
    allocate(file, size) {
      const about = fs.statSync(file);
      const fits = disk.space.allocate(idOf(about), about.size, 0, size);
      const end = fits ? size : disk.space.sizeAfterFailedAllocate(about.size, 0, size);
      if (fits || end > about.size) disk.resize(file, Math.max(end, about.size));
      failIf(!fits);
    },
    sync(path, dataOnly) {
      const about = fs.statSync(at(path));
      disk.finishSync(at(path), about, { upTo: disk.beginSync(at(path), about), dataOnly });
    },
    syncAll: () => disk.syncAll(),
    rename(from, to) {
      failIf(disk.nameCallFails('rename', at(to), at(from)));
      change(disk.renaming(at(from), at(to)), () => fs.renameSync(at(from), at(to)));
    },
    link(from, to) {
      failIf(disk.nameCallFails('link', at(to), at(from)));
      change(disk.creating(at(to)), () => fs.linkSync(at(from), at(to)));
    },
    remove: (path) => change(disk.removing(at(path)), () => fs.unlinkSync(at(path))),
    mkdir(path) {
      failIf(disk.nameCallFails('mkdir', at(path)));
      change(disk.creating(at(path)), () => fs.mkdirSync(at(path)));
    },
  };
  const end = () => {
    disk.close();
    removeTree(scratch);
  };
  return { calls, disk, tree: () => treeIn(at('.')), end };
};

/**
 * Whether an actor can perform a sequence. Actors have no sync of a single file, and leaving one out only allows more states.
 * Their `write` is no `put`: it syncs the data before a rename, and replaces a file only if there is room for a copy.
 */
export function suitsActors(sequence: string): boolean {
  if (/put.*rename|fill.*put/.test(sequence)) return false;
  return stepsOf(sequence).every(([name = '', from = '', to = '']) =>
    name === 'rename' ? dirname(from) === dirname(to) : !/^(write|truncate|allocate|link|mkdir)$/.test(name),
  );
}

/** An actor's disk. `d/c` is a name like any other. */
export const actorModel: MakeModel = (kind, seed) => {
  const disk = new SimDisk(randomOf(seed), undefined, DURABILITY[kind]);
  const unsupported = () => {
    throw new Error('actors do not have this call');
  };
  const sizeOf = (file: string) => disk.read(file)?.length ?? 0;
  const calls: Calls<{ file: string; truncates: boolean }> = {
    ...commonCalls(disk),
    ...{ truncate: unsupported, allocate: unsupported, link: unsupported, mkdir() {}, sync() {}, close() {} },
    open(file, truncates) {
      if (!truncates && disk.read(file) === null) disk.change({ do: 'append', file, data: '' });
      return { file, truncates };
    },
    size: ({ file }) => sizeOf(file),
    write({ file, truncates }, bytes) {
      disk.change({ do: truncates ? 'write' : 'append', file, data: bytes.toString() });
      return bytes.length;
    },
    syncAll: () => disk.finishSync(disk.beginSync('', 0)),
    rename: (file, to) => disk.change({ do: 'rename', file, to }),
    remove: (file) => disk.change({ do: 'remove', file }),
  };
  const files = () => disk.list().map((file) => [file, Buffer.from(disk.read(file)!)] as const);
  return { calls, disk, tree: () => new Map<string, Uint8Array | null>([['d', null], ...files()]) };
};

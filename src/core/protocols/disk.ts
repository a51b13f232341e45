import type { Call, CallResult } from './call.ts';
import type { Contents } from './contents.ts';

/** A directory entry. */
export interface Entry {
  readonly type: 'file' | 'directory' | 'other';
  /** The size of a file, in bytes. */
  readonly size: number;
  /** The target of a symbolic link. */
  readonly target?: string | undefined;
  /** Whether the run has created or changed it. A directory changes with its entries. */
  readonly isChanged: boolean;
}

/** The files of a host, by the absolute paths that its programs use. Its methods have no effect on the programs, and never throw. */
export interface Disk {
  /** Undefined if the path does not exist. It does not follow a final symbolic link. */
  entry(path: string): Entry | undefined;
  /** Returns a copy of the bytes, which is short at the end of the file. */
  read(path: string, at: number, length: number): Buffer;
  list(path: string): string[];
}

/** Bytes of a file. */
export interface ByteRange {
  readonly at: number;
  /** Infinity for the rest of the file. */
  readonly length: number;
}

/** Lets a delayed call proceed if `proceeds` is true, and otherwise drops it. */
export type Resume = (proceeds: boolean) => void;

/** The ways to disturb a call. They are valid only while the call is being reported. */
export interface CallControl {
  /** Delays the call. Returns undefined if it cannot be delayed. */
  hold(): Resume | undefined;
  /** Makes the call fail with EIO. */
  fail(): void;
  /** Set if a simulated program waits for the call, which then cannot be delayed. */
  readonly isSynchronous?: boolean | undefined;
}

/** The kind of a thread's next system call. */
export type Step = 'sleep' | 'lock' | 'other';

/** A thread of a traced program. It is the same object in all its events. */
export interface FileThread {
  readonly process: { readonly hasEnded: boolean };
  /**
   * Delays a lock by refusing it until the thread sleeps, and then prolonging the sleep. The thread has then released the mutex under
   * which it asks for the lock. Undefined for a main thread, which seldom shares a file with other threads, and may not ask again.
   */
  readonly holdInRetry: (() => Resume) | undefined;
  /** Calls `listener` once, before the thread sleeps, asks for a lock, or does anything other than write to a file that it has open. */
  onNextStep(listener: (step: Step) => void): void;
}

/** A file operation that a program is about to perform. */
export interface FileEvent extends CallControl {
  /**
   * `stat` only tests for a file, and `read` opens it for reading. `open` opens it for writing, without changing it yet. `create` makes a
   * name unless it exists, and may truncate a file. `created` follows a call that has chosen the name itself, as mkdtemp(3) does.
   */
  readonly kind:
    | ('stat' | 'read' | 'list')
    | ('open' | 'create' | 'created' | 'write' | 'sync' | 'remove' | 'rename' | 'copy')
    | ('shared-lock' | 'exclusive-lock' | 'unlock');
  /** The name of the system call. */
  readonly name: string;
  /** An absolute path without symbolic links. */
  readonly path: string;
  /** The source of a rename or a copy. */
  readonly from?: string | undefined;
  /** The bytes that are written or locked, if they are known. */
  readonly range?: ByteRange | undefined;
  /** Set if an `open` or a `create` truncates the file, or gives no access for reading. */
  readonly isWriteOnly?: boolean | undefined;
  readonly disk: Disk;
  /** Undefined in a simulated Node.js program, which has no file locks. */
  readonly thread?: FileThread | undefined;
}

/** The host whose disk a decoder watches. */
export interface DiskContext {
  /** The directory in which the host's programs were started. */
  readonly workingDirectory: string;
  /** The shapes of the files that are named like logs, but that programs read. A decoder adds those that it sees. */
  readonly journals?: Set<string> | undefined;
  onCall(call: Call, control: CallControl): void;
  /** `call` is the object that `onCall` has received. */
  onResult(call: Call, result: CallResult): void;
  /** Whether the contents of an earlier protocol in the registry cover this file. */
  isTaken(path: string): boolean;
}

/** Decodes the file events of one host. */
export interface DiskDecoder {
  /** Returns true if the event belongs to this protocol, so that later protocols do not receive it. */
  onEvent(event: FileEvent): boolean;
  /** Whether `contents` covers this file. */
  covers(path: string): boolean;
  readonly contents: Contents;
}

/** A format in which programs keep data on their own disk. */
export type DiskProtocol = (context: DiskContext) => DiskDecoder;

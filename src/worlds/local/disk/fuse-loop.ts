// Worker thread that serves the kernel's FUSE requests. It waits in a blocking read, which costs a third as much as
// going through libuv's thread pool, but keeps the thread from receiving messages. `Session` therefore follows each
// message with a statfs request (a "knock"), which makes this thread check its message port.
import { readSync, writeSync } from 'node:fs';
import { parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { randomOf } from '../../../core/world/random.ts';
import {
  decodeRequest,
  ERRNO,
  type ErrorName,
  encodeError,
  encodeHeader,
  FileSystemError,
  MAX_WRITE,
  OPCODE,
  OUT_HEADER,
  REQUEST_BYTES,
  type Request,
} from './fuse.ts';
import type { Inode } from './inode.ts';
import type { FromLoop, LoopSetup, ToLoop } from './loop-messages.ts';
import { decodeSync, HANDLERS, type Service, type SyncRequest, WITHOUT_REPLY } from './requests.ts';
import { VolatileDisk } from './volatile-disk.ts';

const { backing, objects, seed, fileSystem }: LoopSetup = workerData;
const port = parentPort!;
const disk = new VolatileDisk(objects, randomOf(seed), fileSystem, (revisit) =>
  post({ did: 'revisit', revisit }),
);
const service: Service = { disk, backing, listings: new Map(), nextHandle: 1 };
const requestBuffer = Buffer.alloc(REQUEST_BYTES);
const out = Buffer.alloc(OUT_HEADER + MAX_WRITE);

interface SlowSync extends SyncRequest {
  readonly unique: bigint;
  /** Sequence number of the latest change when the sync began. The sync makes changes up to this number durable. */
  readonly began: number;
}

const slowSyncs = new Map<number, SlowSync>();
/** The latest failed sync of each file. Linux reports it once to every handle that was open then. */
const syncErrors = new WeakMap<Inode, { readonly openedBefore: number; readonly reported: Set<number> }>();
let syncDelay = 0;
let lastSyncId = 0;
let fd = -1;

port.on('message', perform);

function perform(message: ToLoop): void {
  switch (message.do) {
    case 'serve':
      fd = message.fd;
      serve();
      slowSyncs.clear();
      service.listings.clear();
      post({ did: 'serve' });
      break;
    case 'lose-power':
      post({ did: 'lose-power', loss: disk.losePower(message.fate) });
      break;
    case 'change':
      disk.faults = message.faults;
      syncDelay = message.slow;
      post({ did: 'change' });
      break;
    case 'corrupt': {
      const hit = disk.corrupt(message.how, message.file);
      const damaged = hit && {
        damage: { file: hit.file, at: hit.at, ranges: hit.ranges },
        node: hit.inode.id,
      };
      post({ did: 'corrupt', damaged });
      break;
    }
    case 'end-setup':
      disk.endSetup(message.isDurable);
      post({ did: 'end-setup' });
      break;
    case 'finish-sync': {
      const sync = slowSyncs.get(message.sync);
      slowSyncs.delete(message.sync);
      if (sync !== undefined) finishSync(sync);
    }
  }
}

function post(message: FromLoop): void {
  port.postMessage(message);
}

/** Serves requests until the file system is unmounted. */
function serve(): void {
  for (;;) {
    let length: number;
    try {
      length = readSync(fd, requestBuffer, 0, REQUEST_BYTES, null);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // ENOENT: the requesting process was killed before the request was read.
      if (code === 'ENOENT' || code === 'EINTR' || code === 'EAGAIN') continue;
      if (code === 'ENODEV' || code === 'ECONNABORTED') return;
      throw error;
    }
    handleRequest(decodeRequest(requestBuffer.subarray(0, length)));
  }
}

function handleRequest(request: Request): void {
  const { opcode, unique } = request;
  // A statfs request may be a knock from `Session`.
  if (opcode === OPCODE.FUSE_STATFS)
    for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port))
      perform(next.message);
  try {
    const sync = decodeSync(disk, request);
    const handler = HANDLERS[opcode];
    if (sync !== null) beginSync(unique, sync);
    else if (handler === undefined) send(encodeError(unique, 'ENOSYS'));
    else {
      const length = handler(service, request, out, OUT_HEADER);
      if (!WITHOUT_REPLY.has(opcode)) send(encodeHeader(out, unique, length));
    }
  } catch (error) {
    if (!(error instanceof FileSystemError) && !isSystemError(error)) throw error;
    if (!WITHOUT_REPLY.has(opcode)) send(encodeError(unique, errorName(error)));
  }
}

/** Starts a sync. On completion, it makes durable only the changes that existed when it began. */
function beginSync(unique: bigint, request: SyncRequest): void {
  const sync: SlowSync = { ...request, unique, began: disk.now };
  if (syncDelay === 0) finishSync(sync);
  else {
    slowSyncs.set(++lastSyncId, sync);
    post({ did: 'begin-sync', sync: lastSyncId, delay: syncDelay });
  }
}

function finishSync({ unique, inode, handle, dataOnly, began }: SlowSync): void {
  if (disk.fails()) {
    disk.failSync(inode, began);
    syncErrors.set(inode, { openedBefore: service.nextHandle, reported: new Set() });
  } else disk.sync(inode, began, dataOnly);
  const error = syncErrors.get(inode);
  const isNew = error !== undefined && handle < error.openedBefore && !error.reported.has(handle);
  if (isNew) error.reported.add(handle);
  send(isNew ? encodeError(unique, 'EIO') : encodeHeader(out, unique, 0));
}

function send(bytes: Buffer): void {
  try {
    writeSync(fd, bytes);
  } catch (error) {
    // ENOENT: the requesting process was killed. ENODEV, ECONNABORTED, EPERM: the file system was unmounted.
    const { code } = error as NodeJS.ErrnoException;
    if (!['ENOENT', 'ENODEV', 'ECONNABORTED', 'EPERM'].includes(code ?? '')) throw error;
  }
}

/** Passes an error from the backing directory through if `ERRNO` lists it, and maps other errors to EIO. */
function errorName(error: unknown): ErrorName {
  const { code } = error as { code?: string };
  return code !== undefined && code in ERRNO ? (code as ErrorName) : 'EIO';
}

function isSystemError(error: unknown): boolean {
  return typeof (error as NodeJS.ErrnoException).errno === 'number';
}

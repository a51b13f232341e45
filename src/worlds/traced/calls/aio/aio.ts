import { AioContext, type AioRequest } from '../../descriptors/aio-context.ts';
import { AioRing, EVENT_BYTES, type RingMemory, ringBytesFor } from '../../descriptors/aio-ring.ts';
import { type Description, eventsFor, POLLIN, POLLOUT } from '../../descriptors/description.ts';
import { EventCounter } from '../../descriptors/small.ts';
import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Outcome, Process, Thread } from '../../kernel/kernel.ts';
import { CALL } from '../../trace/calls.ts';
import type { Handler, HandlerTable } from '../handler.ts';
import { isUsable } from '../open-descriptor.ts';
import { type ControlBlock, IOCB_CMD, readControlBlock } from './control-block.ts';
import { startFileRequest } from './file-requests.ts';

/** Linux's default for `fs.aio-max-nr`. */
const MAX_EVENTS = 65_536;

const IOCB_FLAG_RESFD = 1;

/** The contexts of each address space, by ID. A process gets new `instructions` at fork(2) and execve(2), where it loses its contexts. */
const contexts = new WeakMap<Process['instructions'], Map<number, AioContext>>();

function contextsOf({ process }: Thread): Map<number, AioContext> {
  const all = contexts.get(process.instructions) ?? new Map<number, AioContext>();
  contexts.set(process.instructions, all);
  return all;
}

/** The context that the first argument names. Fails the call with EINVAL if there is none. */
function contextOf(thread: Thread): AioContext {
  const context = contextsOf(thread).get(thread.argument(0));
  if (context === undefined || context.isDestroyed) throw new CallError(ERRNO.EINVAL);
  return context;
}

/** The current address space of a process, through whichever of its threads is still alive. */
function memoryOf(process: Process): RingMemory {
  const { instructions } = process;
  const liveThread = () =>
    process.instructions === instructions ? process.threads.values().next().value : undefined;
  return {
    read: (address, length) => liveThread()?.read(address, length) ?? Buffer.alloc(0),
    write: (address, bytes) => liveThread()?.write(address, bytes),
  };
}

const setUp: Handler = (thread) => {
  const [events, pointer] = [thread.int(0) >>> 0, thread.argument(1)];
  const id = thread.copy(pointer, 8);
  if (id.readBigUInt64LE(0) !== 0n || events === 0) return ERRNO.EINVAL;
  if (events > MAX_EVENTS) return events > 2 ** 22 ? ERRNO.EINVAL : ERRNO.EAGAIN;
  const [PROT_READ_WRITE, MAP_PRIVATE_ANONYMOUS] = [3, 0x22];
  const bytes = ringBytesFor(events);
  const address = thread.native(
    { 0: 0, 1: bytes, 2: PROT_READ_WRITE, 3: MAP_PRIVATE_ANONYMOUS, 4: -1, 5: 0 },
    CALL.mmap,
  );
  if (address < 0) return address;
  // The ID is the address of the ring.
  id.writeBigUInt64LE(BigInt(address));
  thread.put(pointer, id);
  const all = contextsOf(thread);
  const taken = new Set([...all.values()].map(({ ring }) => ring.id));
  let index = 0;
  while (taken.has(index)) index++;
  all.set(address, new AioContext(new AioRing(memoryOf(thread.process), address, bytes, index)));
  return 0;
};

/** Waits for the requests in progress, without being interruptible. */
const destroy: Handler = (thread) => {
  const id = thread.argument(0);
  if (!thread.isSyncing) contextOf(thread).destroy();
  const context = contextsOf(thread).get(id)!;
  thread.isSyncing = true;
  if (context.pending.size > 0) return thread.waitFor([context]);
  contextsOf(thread).delete(id);
  return thread.native({ 0: id, 1: context.ring.bytes }, CALL.munmap);
};

/** Returns the number of accepted requests, or the error of the first request. */
const submit: Handler = (thread) => {
  const count = thread.long(1);
  if (count < 0) return ERRNO.EINVAL;
  const context = contextOf(thread);
  for (let i = 0; i < count; i++) {
    try {
      submitOne(thread, context, readControlBlock(thread, thread.argument(2) + 8 * i));
    } catch (error) {
      if (i === 0 || !(error instanceof CallError)) throw error;
      return i;
    }
  }
  return count;
};

function submitOne(thread: Thread, context: AioContext, block: ControlBlock): void {
  const { machine } = thread.process;
  if (block.reserved !== 0 || block.length < 0) throw new CallError(ERRNO.EINVAL);
  if (context.isFull) throw new CallError(ERRNO.EAGAIN);
  if (!isUsable(thread, block.fd)) throw new CallError(ERRNO.EBADF);
  const request: AioRequest = { address: block.address, data: block.data, counter: counterOf(thread, block) };
  if (block.opcode === IOCB_CMD.POLL) {
    if (block.buffer >>> 16 !== 0 || block.length !== 0 || block.offset !== 0 || block.rwFlags !== 0)
      throw new CallError(ERRNO.EINVAL);
    context.begin(request);
    poll(context, request, thread.process.table.get(block.fd), block.buffer);
    return;
  }
  const { duration, finish } = startFileRequest(thread, block);
  context.begin(request);
  const complete = () => {
    // If the process was killed meanwhile, its writes stay unsynced, as after a kill during fsync(2).
    if (thread.process.hasEnded) return;
    const result = finish();
    machine.diskErrors.noteResult(result);
    context.complete(request, result);
  };
  if (duration === 0) complete();
  else machine.at(machine.now + duration, complete);
}

function counterOf(thread: Thread, { flags, resultFd }: ControlBlock): EventCounter | null {
  if ((flags & IOCB_FLAG_RESFD) === 0) return null;
  const counter = thread.process.table.get(resultFd);
  if (counter instanceof EventCounter) return counter;
  throw new CallError(isUsable(thread, resultFd) ? ERRNO.EINVAL : ERRNO.EBADF);
}

/** Completes a request once its description is ready. Real files have no description, and are always ready. */
function poll(
  context: AioContext,
  request: AioRequest,
  target: Description | undefined,
  wanted: number,
): void {
  const readyEvents = () => eventsFor(target?.ready ?? POLLIN | POLLOUT, wanted);
  const end = (events: number) => {
    target?.unwatch(check);
    context.complete(request, events);
  };
  const check = () => {
    if (readyEvents() !== 0) end(readyEvents());
  };
  request.cancel = () => end(0);
  target?.watch(check);
  check();
}

const cancel: Handler = (thread) => {
  const KEY_OFFSET = 8;
  thread.readInt(thread.argument(1) + KEY_OFFSET);
  const request = [...contextOf(thread).pending].find(({ address }) => address === thread.argument(1));
  if (request?.cancel === undefined) return ERRNO.EINVAL;
  request.cancel();
  return ERRNO.EINPROGRESS;
};

/** Moves events to the program as they arrive, until it has the minimum. `thread.done` counts them. */
function getEvents(thread: Thread): Outcome {
  const [min, max, timeout] = [thread.long(1), thread.long(2), thread.argument(4)];
  const duration = timeout === 0 ? null : thread.readDuration(timeout);
  if (min < 0 || max < min) return ERRNO.EINVAL;
  const context = contextOf(thread);
  const events = context.ring.peek(max - thread.done);
  const address = thread.argument(3) + thread.done * EVENT_BYTES;
  if (events.length > 0 && !thread.write(address, Buffer.concat(events))) return thread.done || ERRNO.EFAULT;
  context.ring.drop(events.length);
  thread.done += events.length;
  if (thread.done >= min || duration === 0 || thread.hasTimedOut) return thread.done;
  thread.onInterrupt = () => thread.done || null;
  return thread.waitFor(
    [context],
    thread.within(() => (duration === null ? null : thread.process.machine.after(duration))),
  );
}

const getEventsWithMask: Handler = (thread) => {
  const MASK_BYTES = 8n;
  const mask = thread.argument(5) === 0 ? Buffer.alloc(16) : thread.copy(thread.argument(5), 16);
  const address = Number(mask.readBigUInt64LE(0));
  if (address !== 0 && mask.readBigUInt64LE(8) !== MASK_BYTES) return ERRNO.EINVAL;
  thread.setTemporaryMask(address);
  return getEvents(thread);
};

/** Kernel AIO, as libaio uses it. */
export const AIO_CALLS: HandlerTable = {
  io_setup: setUp,
  io_destroy: destroy,
  io_submit: submit,
  io_cancel: cancel,
  io_getevents: getEvents,
  io_pgetevents: getEventsWithMask,
};

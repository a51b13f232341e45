import { outside } from '../../../core/determinism/thread-state.ts';
import { CALL_NAMES } from '../trace/calls.ts';
import { type StoppedThread, throughDiskGate } from './gated-thread.ts';
import { fileOf, siteOfCall } from './site-of-call.ts';

/**
 * Reports the call site of a thread's system call, if sites are watched. Returns true if a fault holds the thread there; `resume` is
 * then called later.
 */
export function holdAtSite(thread: StoppedThread, call: number, resume: () => void): boolean {
  const { sites, id, network } = thread.process.machine;
  const { fileGate, diskGate } = network.traffic;
  if (diskGate !== null && fileGate === null && throughDiskGate(diskGate, thread, call, resume)) return true;
  const file = fileGate === null ? null : outside(() => fileOf(thread, call));
  const failFile = () => void (thread.mustFail = true);
  if (file !== null && fileGate!({ name: CALL_NAMES.get(call)!, file, owner: null, fail: failFile, resume }))
    return true;
  if (sites?.isWatched !== true) return false;
  const site = outside(() => siteOfCall(thread, call));
  if (site === null) return false;
  const fail = () => {
    thread.mustFail = site.isFile;
  };
  return sites.arrive(site, id, { resume, fail });
}

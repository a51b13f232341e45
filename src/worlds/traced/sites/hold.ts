import { outside } from '../../../core/determinism/thread-state.ts';
import type { Caller } from './call-stack.ts';
import { siteOfCall } from './site-of-call.ts';

/**
 * Reports the call site of a thread's system call, if sites are watched. Returns true if a fault holds the thread there; `resume` is
 * then called later.
 */
export function holdAtSite(thread: Caller, call: number, resume: () => void): boolean {
  const { sites, id } = thread.process.machine;
  if (sites?.isWatched !== true) return false;
  const site = outside(() => siteOfCall(thread, call));
  if (site === null) return false;
  const fail = () => {
    thread.mustFail = site.isFile;
  };
  return sites.arrive(site, id, { resume, fail });
}

import { outside } from '../../../core/determinism/thread-state.ts';
import type { Caller } from './call-stack.ts';
import { siteOfCall } from './site-of-call.ts';

/**
 * Reports the site of a thread's call, if sites are watched. Returns true if the thread is held there, and then calls `resume` later.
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

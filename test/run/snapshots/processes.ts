import { readdirSync, readFileSync } from 'node:fs';

/** The live processes that descend from one, with their states (proc(5)). */
export function descendantsOf(ancestor: number): { readonly pid: number; readonly state: string }[] {
  const all = readdirSync('/proc').flatMap((name) =>
    /^\d+$/.test(name) ? (statusOf(Number(name)) ?? []) : [],
  );
  const below = (pid: number): typeof all =>
    all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...below(child.pid)]);
  return below(ancestor);
}

export function statusOf(pid: number) {
  try {
    const [state, parent] = readFileSync(`/proc/${pid}/stat`, 'latin1')
      .replace(/^.*\) /s, '')
      .split(' ');
    return state === 'Z' ? null : { pid, state: state!, parent: Number(parent) };
  } catch {
    return null;
  }
}

/** Templates are stopped, and not traced. */
export function templatesOf(ancestor: number): number[] {
  return descendantsOf(ancestor).flatMap(({ pid, state }) => (state === 'T' ? [pid] : []));
}

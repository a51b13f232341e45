import { TracedHost } from './traced-host.ts';

export function tracedHostFor(_semantics: unknown): typeof TracedHost {
  return TracedHost;
}

import { type CallLabel, describeCall } from '../faults/aim.ts';
import { maskGenerated } from './sites.ts';

/** Names a call without its query string, SQL strings, numbers and generated IDs: `POST /orders/# to shop`. */
export function callPattern({ to, request }: CallLabel): string {
  if (request === undefined) return describeCall({ to });
  const withoutValues = request.replace(/^(\w+ \/[^\s?]*)\?.*/, '$1').replace(/'[^']*'?/g, '#');
  return describeCall({ to, request: maskGenerated(withoutValues) });
}

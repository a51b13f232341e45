import type { Naming } from '../naming.ts';

/** Names HTTP/1 messages. */
export const HTTP_NAMING: Naming = {
  // The query is left out, since it may contain credentials.
  request: (head) => /^([A-Z]+ [!->@-~]+)(?:[^\s!->@-~]\S*)? HTTP\/1/.exec(head.toString('latin1'))?.[1],
  words(line) {
    const [, request, status] = /^(?:([A-Z]+ \S+) HTTP\/[\d.]+|HTTP\/[\d.]+ (.+))$/.exec(line) ?? [];
    return request ?? status;
  },
};

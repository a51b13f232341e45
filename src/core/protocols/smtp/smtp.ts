import type { Protocol } from '../protocol.ts';
import { SmtpDecoder } from './decoder.ts';

/** The Simple Mail Transfer Protocol (RFC 5321). */
export const SMTP: Protocol = {
  name: 'SMTP',
  opener: 'server',
  recognizes(head) {
    const text = head.toString('latin1', 0, 1_000);
    if (!/^(220[ \r-]|(2(20?)?)?$)/.test(text)) return false;
    const [, greeting] = /^([^\n]*)\n/.exec(text) ?? [];
    if (greeting === undefined) return text.length < 1_000 ? undefined : false;
    // FTP has the same code. The decoder rejects an FTP server that does not name itself, at the first command.
    return /SMTP/i.test(greeting) || !/FTP|FileZilla/i.test(greeting);
  },
  decoder: (listener) => new SmtpDecoder(listener),
};

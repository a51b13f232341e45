import type { Naming } from '../naming.ts';

/** Commands whose first argument is a password, a script or a hash, and not a key. */
const KEYLESS_COMMAND = /^(AUTH|HELLO|EVAL|SCRIPT|FUNCTION|CLIENT|CONFIG|ACL|MIGRATE)/;

/** Names Redis commands. */
export const REDIS_NAMING: Naming = {
  request(head) {
    const [, word, key] =
      /^\*\d+\r\n\$\d+\r\n([\w.]+)\r\n(?:\$\d+\r\n([!-~]+)\r\n)?/.exec(head.toString('latin1')) ?? [];
    const command = word?.toUpperCase();
    return command === undefined || key === undefined || KEYLESS_COMMAND.test(command)
      ? command
      : `${command} ${key}`;
  },
  words(line, text) {
    if (!/^\*\d+$/.test(line)) return undefined;
    return text
      .split('\r\n')
      .filter((part) => !/^[*$]\d+$/.test(part))
      .join(' ');
  },
};

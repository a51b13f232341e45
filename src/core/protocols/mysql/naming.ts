import type { Naming } from '../naming.ts';

const COM_QUERY = 0x03;
/** The first byte of the command that prepares a statement. */
export const COM_STMT_PREPARE = 0x16;
const COM_STMT_EXECUTE = 0x17;

/** Names the packets of MySQL and MariaDB. Each has a length of three bytes and a sequence number, which is 0 in a command. */
export const MYSQL_NAMING: Naming = {
  statement(head) {
    if (head.length < 9 || head[3] !== 0 || head.readUIntLE(0, 3) < head.length - 4) return undefined;
    if (head[4] === COM_STMT_EXECUTE) return `EXECUTE ${head.readUInt32LE(5)}`;
    if (head[4] !== COM_QUERY && head[4] !== COM_STMT_PREPARE) return undefined;
    // With query attributes, their count and the number 1 precede the text.
    const text = head.toString('utf8', head[5] === 0 && head[6] === 1 ? 7 : 5);
    return /^\s*[A-Za-z/(-]/.test(text) ? text : undefined;
  },
  sqlResponse(head) {
    if (head.length < 7 || head[3] !== 1 || head.readUIntLE(0, 3) < 1 || head[2] !== 0) return undefined;
    if (head[4] === 0xff) return `error ${head.readUInt16LE(5)}`;
    return head[4] === 0 ? 'OK' : head.readUIntLE(0, 3) <= 2 ? 'rows' : undefined;
  },
};

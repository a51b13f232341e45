import { PROCESSOR } from '../../processors/this-processor.ts';

// Flags of open(2).
/** The bits that say whether a file is read, written, or both. */
export const ACCESS = 0o3;
export const WRITES = 0o1;
export const READS_AND_WRITES = 0o2;
export const CREATE = 0o100;
export const EXCLUSIVE = 0o200;
export const EMPTY = 0o1000;
export const APPEND = 0o2000;
export const NONBLOCKING = 0o4000;
export const FOLDER_ONLY = PROCESSOR.layout.folderOnly;
export const NO_LINK = PROCESSOR.layout.noLink;
export const DATA_SYNC = 0o10000;
export const SYNC = 0o4010000;
export const CLOSE_ON_EXEC = 0o2000000;
/** Reading leaves the time of the last access (O_NOATIME). */
export const KEEP_TIME = 0o1000000;
/** A file without a name in a folder (O_TMPFILE). */
export const UNNAMED = 0o20000000 | FOLDER_ONLY;
export const PATH_ONLY = 0o10000000;

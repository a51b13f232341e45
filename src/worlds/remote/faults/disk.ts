import { fail, quoted } from '../reach/shell.ts';

/** The smallest allocation to try, in bytes: one file system block. */
const MIN_PIECE_BYTES = 4096;

/** Free space that a file system may reserve for itself, in bytes. */
const RESERVED_BYTES = 1_000_000;

const FILLER = '.momus-fills-this-disk';

/**
 * A script that frees the space again. It may run much later as an undo step, so it first checks that the PID still
 * belongs to the process that holds the file open.
 */
const FREE_SPACE = `filler=$(cat "$here/filler" 2>/dev/null) && readlink "/proc/$filler/fd/9" | grep -qF ${FILLER} && true >"/proc/$filler/fd/9" && kill "$filler"; rm -f "$here/filler"`;

/**
 * Returns a script that fills the file system of a directory, including root's reserve, without writing data. The file
 * is unlinked and only held open by a process, so a reboot frees it.
 */
export function fillDisk(folder: string): string {
  return `${FREE_SPACE}
free=$(stat --file-system --format '%f %S' ${quoted(folder)}) || exit
later disk ${quoted(FREE_SPACE)}
exec 9>${quoted(`${folder}/${FILLER}`)} || exit
rm ${quoted(`${folder}/${FILLER}`)} || exit
sleep 86400 >/dev/null 2>&1 &
echo $! >"$here/filler"
set -- $free
piece=$(($1 * $2)) end=0
while [ "$piece" -ge ${MIN_PIECE_BYTES} ]; do
  if fallocate --offset "$end" --length "$piece" /proc/self/fd/9 2>/dev/null; then end=$((end + piece)); else piece=$((piece / 2)); fi
done
[ "$end" -gt 0 ] || [ "$(($1 * $2))" -lt ${RESERVED_BYTES} ] || ${fail(`the disk of ${folder} can't be filled: its file system has no fallocate`)}
df --output=avail -B1 ${quoted(folder)} | tail -n 1 | tr -d ' '`;
}

/** A script that frees the space and removes the undo step. */
export const EMPTY_DISK = `${FREE_SPACE}; never disk`;

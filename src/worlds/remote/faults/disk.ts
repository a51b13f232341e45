import { fail, quoted } from '../reach/shell.ts';

/** Size of the last piece, bytes: a file system gives no less. */
const LEAST = 4096;

/** Free space that a file system may keep for itself, bytes. */
const LITTLE = 1_000_000;

const FILLER = '.momus-fills-this-disk';

/** Makes room again. What `later` runs must not end a process that has got the number of ours. */
const EMPTY = `filler=$(cat "$here/filler" 2>/dev/null) && readlink "/proc/$filler/fd/9" | grep -qF ${FILLER} && true >"/proc/$filler/fd/9" && kill "$filler"; rm -f "$here/filler"`;

/**
 * Fills the file system of a folder, also what is reserved for root, without writing any data. The file has no name any more, only a process that holds it: so nothing is left of it when the machine
 * restarts.
 */
export function fillDisk(folder: string): string {
  return `${EMPTY}
free=$(stat --file-system --format '%f %S' ${quoted(folder)}) || exit
later disk ${quoted(EMPTY)}
exec 9>${quoted(`${folder}/${FILLER}`)} || exit
rm ${quoted(`${folder}/${FILLER}`)} || exit
sleep 86400 >/dev/null 2>&1 &
echo $! >"$here/filler"
set -- $free
piece=$(($1 * $2)) end=0
while [ "$piece" -ge ${LEAST} ]; do
  if fallocate --offset "$end" --length "$piece" /proc/self/fd/9 2>/dev/null; then end=$((end + piece)); else piece=$((piece / 2)); fi
done
[ "$end" -gt 0 ] || [ "$(($1 * $2))" -lt ${LITTLE} ] || ${fail(`the disk of ${folder} can't be filled: its file system has no fallocate`)}
df --output=avail -B1 ${quoted(folder)} | tail -n 1 | tr -d ' '`;
}

export const EMPTY_DISK = `${EMPTY}; never disk`;

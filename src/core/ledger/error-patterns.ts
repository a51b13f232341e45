// Recognizes kinds of errors in the messages of programs in any language.

const anyOf = (...patterns: readonly RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join('|'));

const DISK_ERROR =
  /\b(?:EIO|ENOSPC|SQLITE_(?:FULL|IOERR\w*))\b|input\/output error|\bi\/o error|no space left|(?:disk|device) (?:is )?full|out of disk space|short write|SyncFailedException|\b(?:errno|os error|error number)\W{0,3}(?:5|28)\b/i;

const MEMORY_ERROR = anyOf(
  // glibc's allocator, compiler hardening and sanitizers.
  /\bdouble free\b|\b(?:free|malloc|realloc|munmap_chunk|malloc_consolidate)\(\): |\bcorrupted (?:size|double-linked list)/,
  /\*\*\* (?:stack smashing|buffer overflow) detected|AddressSanitizer/,
  // Handlers of SIGSEGV, after which the process ends in another way: the JVM, MySQL, MariaDB and MongoDB.
  /\bSIGSEGV \(0xb\) at pc=|\b(?:mysqld|mariadbd) got signal 11\b|\bInvalid access at address\b/,
  // Go and Rust.
  /runtime error: (?:invalid memory address|index out of range|slice bounds out of range|integer divide by zero)/,
  /fatal error: (?:concurrent map|unexpected signal|sync: )|panic: (?:(?:send on|close of) closed channel|assignment to entry in nil map)/,
  /\bindex out of bounds: the len is\b|Option::unwrap\(\)/,
);

/** Exceptions that the JVM, .NET, Python and JavaScript engines throw for a mistake in the program. */
const PROGRAMMING_EXCEPTION =
  /\b(?:NullPointer|NullReference|\w*IndexOutOf(?:Bounds|Range)|ClassCast|ConcurrentModification|Arithmetic)Exception\b|\b(?:Type|Reference|Range|Attribute|Name|UnboundLocal|ZeroDivision)Error\b/;

/** Whether a text names an I/O error or a full disk. */
export function namesDiskError(text: string): boolean {
  return DISK_ERROR.test(text);
}

/** A logged error concerns an exit only if it is among this many last entries of the log. Indented lines, such as frames, do not count. */
const RECENT_ENTRIES = 30;

/** Whether a program has logged a disk error shortly before the end of its output. */
export function endsAfterDiskError(output: string): boolean {
  const entries = output.split(/\n(?=\S)/);
  return entries.slice(-RECENT_ENTRIES).some(namesDiskError);
}

/** Whether a text reports heap corruption, an invalid memory access, or a runtime check that prevented such an access. */
export function namesMemoryError(text: string): boolean {
  return MEMORY_ERROR.test(text);
}

/** Whether a text reports an error that no program raises on purpose. */
export function namesProgrammingError(text: string): boolean {
  return namesMemoryError(text) || PROGRAMMING_EXCEPTION.test(text);
}

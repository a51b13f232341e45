/** Where every program finds the memory that it shares with Momus: far from where Linux puts anything by itself. It begins with the monotonic time, which each look moves on that isn't free. */
export const SHARED_AT = 0x6fff_0000_0000;
export const SHARED_BYTES = 1 << 16;

/** Offset of how far the wall clock is ahead of the monotonic one, ns. */
export const AHEAD_AT = 8;

/** Offset of the number of looks at a clock that still take no time. */
export const FREE_LOOKS_AT = 2048;

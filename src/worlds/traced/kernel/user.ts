/** The virtual UID and GID of programs, regardless of who runs Momus. */
export const USER = 1000;

/** The placeholder that replaces the value of a secret variable in a stored spec. */
export const NOT_STORED = '<secret, not stored>';

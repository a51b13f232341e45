/** Account that has all the money when the workload `bank` begins; the others are empty. */
export const FIRST_ACCOUNT = 0;

/** The money that is in `FIRST_ACCOUNT` at first. */
export const ALL_MONEY = 100;

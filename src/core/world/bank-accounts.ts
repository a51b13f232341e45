/** The account that holds all the money when the `bank` workload begins. */
export const FIRST_ACCOUNT = 0;

/** The initial balance of `FIRST_ACCOUNT`. */
export const ALL_MONEY = 100;

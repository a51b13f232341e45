/** The versions of Node that CI installs from conda-forge. 24.3 is an early release whose `rmSync` follows symbolic links. */
export const TESTED_NODES = { oldest: '20.19.3', others: ['22.22.3', '24.3.0', '26.10.0'] } as const;

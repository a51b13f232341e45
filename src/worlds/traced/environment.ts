/** Variables in the environment of every traced program. Python must not leave files beside its programs: the next run would find them. */
export const ENVIRONMENT = { LANG: 'C.UTF-8', TZ: 'UTC', PYTHONDONTWRITEBYTECODE: '1' } as const;

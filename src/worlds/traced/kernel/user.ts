/** The user and the group as which programs run, no matter who runs Momus. */
export const USER = 1000;

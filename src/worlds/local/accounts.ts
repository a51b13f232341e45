/** The account under which an image's programs start. */
export interface Account {
  readonly uid: number;
  readonly gid: number;
  /** Supplementary group IDs. */
  readonly groups: readonly number[];
  readonly home: string;
}

const NUMBER = /^\d+$/;

/** Splits a file such as /etc/passwd into rows of colon-separated fields. */
function parseRows(text: string): readonly (readonly string[])[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.split(':'));
}

/**
 * Looks up a user as `docker run --user` does. Returns an error message if the user or group does not exist. `given` is
 * `user` or `user:group`, by name or ID; empty means root. With an explicit group, there are no supplementary groups.
 * `read` returns the text of a file in the image, or '' if it is missing.
 */
export function accountBy(given: string, read: (path: string) => string): Account | string {
  const [name = '', groupName = ''] = given.split(':');
  const wanted = name || '0';
  const user = parseRows(read('/etc/passwd')).find(
    ([known, , id]) => known === wanted || (NUMBER.test(wanted) && Number(id) === Number(wanted)),
  );
  if (user === undefined && !NUMBER.test(wanted)) return `/etc/passwd has no user ${wanted}`;
  const [known = '', , id = wanted, group = '0', , home] = user ?? [];
  const account = { uid: Number(id), home: home || '/' };
  const groups = parseRows(read('/etc/group'));
  if (groupName === '') {
    const others = groups.filter(([, , , members = '']) => members.split(',').includes(known));
    const numbers = known === '' ? [] : others.map(([, , number]) => Number(number));
    return { ...account, gid: Number(group), groups: numbers };
  }
  const own = groups.find(([one, , number]) => one === groupName || number === groupName);
  if (own === undefined && !NUMBER.test(groupName)) return `/etc/group has no group ${groupName}`;
  return { ...account, gid: Number(own?.[2] ?? groupName), groups: [] };
}

/** A user of an image, as which its programs begin. */
export interface Account {
  readonly uid: number;
  readonly gid: number;
  /** Numbers of further groups. */
  readonly groups: readonly number[];
  readonly home: string;
}

const NUMBER = /^\d+$/;

/** Lines of a file such as /etc/passwd, by their columns. */
function linesOf(text: string): readonly (readonly string[])[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.split(':'));
}

/**
 * Looks up a user as `docker run --user` does; a text says that there is none. `given`: a name or a number, and behind a colon a group, which then is the only one; nothing: root.
 * `read`: gives the text of a file of the image, or nothing.
 */
export function accountBy(given: string, read: (path: string) => string): Account | string {
  const [name = '', groupName = ''] = given.split(':');
  const wanted = name || '0';
  const user = linesOf(read('/etc/passwd')).find(
    ([known, , id]) => known === wanted || (NUMBER.test(wanted) && Number(id) === Number(wanted)),
  );
  if (user === undefined && !NUMBER.test(wanted)) return `/etc/passwd has no user ${wanted}`;
  const [known = '', , id = wanted, group = '0', , home] = user ?? [];
  const account = { uid: Number(id), home: home || '/' };
  const groups = linesOf(read('/etc/group'));
  if (groupName === '') {
    const others = groups.filter(([, , , members = '']) => members.split(',').includes(known));
    const numbers = known === '' ? [] : others.map(([, , number]) => Number(number));
    return { ...account, gid: Number(group), groups: numbers };
  }
  const own = groups.find(([one, , number]) => one === groupName || number === groupName);
  if (own === undefined && !NUMBER.test(groupName)) return `/etc/group has no group ${groupName}`;
  return { ...account, gid: Number(own?.[2] ?? groupName), groups: [] };
}

import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { internals, type Untyped } from '../realm/internals.ts';
import { memoize } from '../realm/memoize.ts';
import type { Realm } from '../realm/realm.ts';
import { linksByName } from './link.ts';

/** The Momus modules that each realm has loaded, keyed by URL. */
const loaded = new WeakMap<Realm, Map<string, Untyped>>();

/** Using the same symbol in every realm lets V8 reuse the compiled module. */
const MARK = Symbol('own module');

const textOf = memoize((url) => readFileSync(new URL(url), 'utf8'));

/**
 * Loads one of Momus's own modules from the real disk into a realm, once, and returns its exports. The module may
 * import Node's built-ins and, by relative path, other Momus modules.
 */
export function loadOwnModule(realm: Realm, file: string): Untyped {
  const wrap = linked(realm, pathToFileURL(file));
  (wrap.instantiateSync ?? wrap.instantiate).call(wrap);
  wrap.evaluateSync(file, '');
  return wrap.getNamespace();
}

function linked(realm: Realm, url: URL): Untyped {
  const all = loaded.get(realm) ?? new Map<string, Untyped>();
  loaded.set(realm, all);
  const known = all.get(url.href);
  if (known !== undefined) return known;
  const { ModuleWrap } = internals().binding('module_wrap');
  const wrap = new ModuleWrap(url.href, realm.context, textOf(url.href), 0, 0, MARK);
  all.set(url.href, wrap);
  const names: string[] = wrap.getModuleRequests().map((request: Untyped) => request.specifier);
  const modules = names.map((name) =>
    name.startsWith('.') ? linked(realm, new URL(name, url)) : builtIn(realm, name),
  );
  if (linksByName()) wrap.link(names, modules);
  else wrap.link(modules);
  return wrap;
}

function builtIn({ requireBuiltin }: Realm, name: string): Untyped {
  const { BuiltinModule } = requireBuiltin('internal/bootstrap/realm');
  const module = BuiltinModule.map.get(BuiltinModule.normalizeRequirableId(name));
  module.compileForPublicLoader();
  return module.getESMFacade();
}

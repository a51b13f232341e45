import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { internals, type Untyped } from '../realm/internals.ts';
import { memoize } from '../realm/memoize.ts';
import type { Realm } from '../realm/realm.ts';
import { linksByName } from './link.ts';

/** Modules of Momus's own that each realm has loaded, by their URLs. */
const loaded = new WeakMap<Realm, Map<string, Untyped>>();

/** With the same mark in each realm, V8 finds the compiled module in its cache. */
const MARK = Symbol('own module');

const textOf = memoize((url) => readFileSync(new URL(url), 'utf8'));

/**
 * Loads a module of Momus's own inside a realm, once, from the real disk. It may import modules of Node, and others of Momus by
 * relative paths. Returns its exports.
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

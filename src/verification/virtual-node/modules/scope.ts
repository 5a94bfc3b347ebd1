import { currentVirtualThread, type VirtualThread } from '../process.ts';

/** The global names that each thread has its own value for. */
export const perThreadGlobalNames = ['globalThis', 'global', 'Reflect', 'process', 'console'] as const;

/** The globals that each thread has assigned. */
const assigned = new WeakMap<VirtualThread, object>();
const redirected = new Set<PropertyKey>();

/** A copy to which a package may add or assign without affecting other processes. */
export function shallowCopy<T extends object>(original: T): T {
  const descriptors: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(original);
  for (const descriptor of Object.values(descriptors)) descriptor.configurable = true;
  return Object.create(Object.getPrototypeOf(original), descriptors);
}

/**
 * Returns the thread's values of `perThreadGlobalNames`. `Reflect` is per-thread because decorators keep
 * metadata on it.
 */
export function createModuleScope(thread: VirtualThread, process: unknown, console: unknown): unknown[] {
  const own: Record<PropertyKey, unknown> = Object.create(null);
  const isInherited = (key: PropertyKey): boolean =>
    redirected.has(key) ? Reflect.get(globalThis, key) !== undefined : key in globalThis;

  const global = new Proxy(own, {
    get: (_, key) => Reflect.get(key in own ? own : globalThis, key),
    has: (_, key) => key in own || isInherited(key),
    ownKeys: () => [
      ...new Set([...Reflect.ownKeys(globalThis).filter(isInherited), ...Reflect.ownKeys(own)]),
    ],
    getOwnPropertyDescriptor(_, key) {
      if (key in own || !isInherited(key)) return Reflect.getOwnPropertyDescriptor(own, key);
      const descriptor = Reflect.getOwnPropertyDescriptor(globalThis, key);
      return descriptor && { ...descriptor, configurable: true };
    },
    set(_, key, value) {
      redirect(key);
      return Reflect.set(own, key, value);
    },
    defineProperty(_, key, descriptor) {
      redirect(key);
      return Reflect.defineProperty(own, key, descriptor);
    },
  });

  assigned.set(thread, own);
  Object.assign(own, { globalThis: global, global, Reflect: shallowCopy(Reflect), process, console });
  return perThreadGlobalNames.map((name) => own[name]);
}

/**
 * Code can also read a global by its bare name, so the property on the real global object must return each
 * thread's own value.
 */
function redirect(key: PropertyKey): void {
  if (typeof key !== 'string' || perThreadGlobalNames.some((name) => name === key)) return;
  const before = Object.getOwnPropertyDescriptor(globalThis, key);
  if (redirected.has(key) && before?.get !== undefined) return;
  redirected.add(key);

  let real: unknown = Reflect.get(globalThis, key);
  const ownGlobals = (): object | undefined => assigned.get(currentVirtualThread() as VirtualThread);
  Reflect.defineProperty(globalThis, key, {
    configurable: true,
    get() {
      const own = ownGlobals();
      return own !== undefined && key in own ? Reflect.get(own, key) : real;
    },
    set(value) {
      const own = ownGlobals();
      if (own === undefined) real = value;
      else Reflect.set(own, key, value);
    },
  });
}

import { requireNodeApi } from './node-apis.ts';
import { currentVirtualProcess, type VirtualProcess } from './process.ts';

// biome-ignore lint/suspicious/noExplicitAny: each replacement declares the parameters of its original
export type AnyFunction = (this: any, ...args: any[]) => any;

/** Gets the simulated process and the original function, and returns the function to call instead. */
type Replacement = (process: VirtualProcess, original: AnyFunction) => AnyFunction;

/** Changes to Node's objects, which can be undone. */
export class MonkeyPatchSet {
  readonly #undos: (() => void)[] = [];

  /** Replaces a function for simulated processes only. Throws if it is missing. */
  replace(target: object, name: string, make: Replacement): void {
    requireNodeApi(target, name);
    this.replaceIfPresent(target, name, make);
  }

  /** For a public function that some builds of Node lack. Simulated code cannot call it there either. */
  replaceIfPresent(target: object, name: string, make: Replacement): void {
    const original: AnyFunction = Reflect.get(target, name);
    if (original === undefined) return;

    function patched(this: unknown, ...args: unknown[]): unknown {
      const process = currentVirtualProcess();
      return (process === undefined ? original : make(process, original)).apply(this, args);
    }
    // The patch keeps the original's properties, such as its name and the symbols that `util.promisify`
    // needs.
    const { prototype: _, ...properties } = Object.getOwnPropertyDescriptors(original);
    this.define(target, name, {
      value: Object.defineProperties(patched, properties as PropertyDescriptorMap),
      writable: true,
    });
  }

  define(target: object, name: string | symbol, descriptor: PropertyDescriptor): void {
    const before = Object.getOwnPropertyDescriptor(target, name);
    Object.defineProperty(target, name, {
      enumerable: before?.enumerable ?? false,
      configurable: true,
      ...descriptor,
    });
    this.onUndo(() => {
      if (before === undefined) Reflect.deleteProperty(target, name);
      else Object.defineProperty(target, name, before);
    });
  }

  onUndo(undo: () => void): void {
    this.#undos.push(undo);
  }

  undo(): void {
    for (const undo of this.#undos.splice(0).reverse()) undo();
  }
}

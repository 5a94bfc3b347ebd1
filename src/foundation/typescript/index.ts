export { stripTypes } from './compile.ts';
export { loadThroughHooks, resolveThroughHooks } from './hook-chain.ts';
export { enableTypeScript } from './hooks.ts';
export { isSourceFile, resolveSourceFile } from './resolve.ts';
export { namesDeclaredBy } from './shape.ts';

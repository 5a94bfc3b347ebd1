export { runsAsCommonJs } from './commonjs-project.ts';
export { stripTypes } from './compile.ts';
export { isHoldfastModule } from './copies.ts';
export { loadThroughModuleHooks, resolveThroughModuleHooks } from './hook-chain.ts';
export { enableTypeScript } from './hooks.ts';
export { requiredSourceFile } from './require.ts';
export { isSourceFile, resolveSourceFile } from './resolve.ts';
export { namesDeclaredBy, parseImportsAndExports, withoutSourcePhase } from './shape.ts';

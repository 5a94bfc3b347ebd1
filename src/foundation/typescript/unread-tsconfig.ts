import { type CompiledSource, compileSource, runsWithoutLoader } from './compile.ts';
import { isModulePackage, tsconfigProblemOf } from './tsconfig.ts';

// A production installation lacks a base that is a dev dependency, and the tsconfig then gives no settings.
// A file that could behave differently than in development is refused.

const remedy = 'If the tsconfig extends a package, list that under "dependencies".';

/** The start of the name of SWC's helper for standard decorators, which are the default. */
const decoratorHelper = '_apply_decs_';

/** Compiles a file that is about to run. Throws if an unread setting could change what the file does. */
export function compileOrRefuse(file: string, text: string): CompiledSource {
  let compiled: CompiledSource;
  try {
    compiled = compileSource(file, text);
  } catch (error) {
    throw withUnreadTsconfigHint(error as Error, file);
  }

  const problem = problemOf(file);
  if (problem === undefined || runsWithoutLoader(file, compiled)) return compiled;

  const subject = subjectOfSettings(file, compiled);
  if (subject === undefined) return compiled;
  throw new Error(`${file} needs the settings of its tsconfig for ${subject}, but ${problem} ${remedy}`);
}

/** Without its settings, a file's `paths` are not found, and a parameter's decorator is a syntax error. */
export function withUnreadTsconfigHint(cause: Error, file: string): Error {
  const problem = problemOf(file);
  if (problem === undefined) return cause;

  const message = `${cause.message}\nThe reason may be that ${problem} ${remedy}`;
  // The code is kept for a program that catches the failure of an optional import.
  return Object.assign(new Error(message, { cause }), cause);
}

/** An installed package lacks its base in development too, and its user cannot change its tsconfig. */
function problemOf(file: string): string | undefined {
  return /[\\/]node_modules[\\/]/.test(file) ? undefined : tsconfigProblemOf(file);
}

function subjectOfSettings(file: string, { code, shape }: CompiledSource): string | undefined {
  if (file.endsWith('x')) return 'JSX';
  if (code.includes(decoratorHelper)) return 'its decorators';
  if (shape.hasClassFields) return 'its class fields';

  // As CommonJS, its imports would run in another order, and could have other default exports.
  const mayBeCommonJs = shape.specifiers.length > 0 && !isModulePackage(file);
  return mayBeCommonJs ? 'its imports, since its package lacks "type": "module"' : undefined;
}

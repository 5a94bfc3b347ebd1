// Preloaded into the command and the processes that it starts. Node resolves each import with several system
// calls and a parse of package.json, a third of a service's start-up. Between the files of Holdfast, and of
// the pinned dependencies below, the result is known: all are ES modules, and none is a symbolic link.
import module from 'node:module';

const own = ['src/', 'dist/'].map((folder) => new URL(`../../${folder}`, import.meta.url).href);
const dependency = /\/node_modules\/(?:kysely|zod|jose|@bufbuild\/protobuf|@connectrpc\/connect)\//;
const relative = /^\.\.?\/[\w./-]+\.[jt]s$/;

const isKnown = (url) => url.startsWith(own[0]) || url.startsWith(own[1]) || dependency.test(url);

function resolve(specifier, context, nextResolve) {
  const { parentURL = '', conditions } = context;
  if (relative.test(specifier) && isKnown(parentURL) && conditions.includes('import')) {
    const url = new URL(specifier, parentURL).href;
    const format = url.endsWith('.ts') ? 'module-typescript' : 'module';
    if (isKnown(url)) return { url, format, shortCircuit: true };
  }
  return nextResolve(specifier, context);
}

// In earlier Node versions, module hooks change how CommonJS modules load.
if (Number.parseInt(process.versions.node, 10) >= 26) module.registerHooks({ resolve });

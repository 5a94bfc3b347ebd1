import { createRequire } from 'node:module';
import type { FastifyInstance, FastifyServerOptions } from 'fastify';
import { must } from '../../../foundation/std/index.ts';

type Factories = NonNullable<NonNullable<FastifyServerOptions['schemaController']>['compilersFactory']>;

/**
 * Fastify's default schema compilers, loaded by the first route that has a schema. Fastify would load Ajv and
 * fast-json-stringify with every app, which is a third of its start-up time.
 */
export function lazySchemaCompilers(): Factories {
  return {
    buildValidator: lazily('@fastify/ajv-compiler'),
    buildSerializer: lazily('@fastify/fast-json-stringify-compiler'),
  } as Factories;
}

/** With a validator that counts as custom, Fastify stops lower-casing the names in a header schema. */
export function markCompilersAsDefault(app: FastifyInstance): void {
  const symbols = Object.getOwnPropertySymbols(app);
  const key = symbols.find(({ description }) => description === 'fastify.schemaController');
  Reflect.get(app, must(key, "Fastify's schema controller")).isCustomValidatorCompiler = false;
}

function lazily(name: string): (...args: unknown[]) => unknown {
  let factory: ((...args: unknown[]) => unknown) | undefined;
  return (...args) => {
    // The compiler packages are Fastify's dependencies, so they are resolved from Fastify's folder.
    factory ??= createRequire(createRequire(import.meta.url).resolve('fastify'))(name)();
    return factory?.(...args);
  };
}

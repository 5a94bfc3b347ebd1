export {
  coordinationMigrationOwner,
  coordinationMigrations,
  coordinationTableNames,
} from './coordination-tables.ts';
export { fastifyPluginOf } from './fastify-plugin.ts';
export { EmbeddedRequestListener } from './listener.ts';
export { planServicePlacement } from './plan.ts';
export { MultiServiceProcess } from './process.ts';
export { openProject, type ProjectConfigSource } from './project.ts';

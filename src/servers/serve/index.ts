export { EmbeddedRequestListener } from './listener.ts';
export { MultiServiceProcess } from './process.ts';
export { openProject, type ProjectSource } from './project.ts';

export { type FileResponse, hasIndexPage, serveFile } from './folder.ts';
export { contentSecurityPolicy } from './policy.ts';

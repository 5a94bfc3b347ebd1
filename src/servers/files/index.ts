export { type FileRequest, type FileResponse, hasPage, serveFile } from './folder.ts';

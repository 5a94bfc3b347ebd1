// What users import as `holdfast/registry`.
export { createRegistryClient, type RegistryClient, type RegistryClientOptions } from './index.ts';

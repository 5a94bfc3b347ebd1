export function registerSourceHooks(): void;
export function registerModuleHooks(): void;

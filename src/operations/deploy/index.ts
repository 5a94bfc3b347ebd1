/** Turns a topology into files for Docker Compose and Kubernetes. See docs/operating/deploy.md. */

export { renderCompose } from './compose/compose.ts';
export type { ComposeBuildConfig } from './compose/container.ts';
export { renderKubernetes } from './kubernetes/kubernetes.ts';
export type { Ingress } from './kubernetes/options.ts';
export { planDeployment, processesThatMayUseSqlite } from './plan.ts';

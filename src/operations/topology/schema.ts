import * as z from 'zod';
import { type AnyConfig, isAppService } from './app.ts';
import {
  gatewaySettingsSchemaFields,
  routeSchema,
  staticPagesSchema,
  trustedProxiesSchema,
} from './gateway-schema.ts';
import {
  limits,
  reservedEnvVariables,
  reservedLoadTestOptionNames,
  reservedServices,
  reservedSystems,
} from './limits.ts';
import { clusterNetworkSchemaFields, gatewayNetworkSchemaFields } from './network.ts';
import { describeValue, type Problem } from './problem.ts';
import { serveConfigSchema } from './serve.ts';
import {
  booleanSchema,
  listSchema,
  objectSchema,
  recordSchema,
  schemaFromPredicate,
  textPatternSchema,
  type ValidationIssue,
  validationProblems,
  wholeNumberSchema,
} from './shape.ts';

/** The schema of a config, key by key. resolve.ts checks conflicts and references across keys. */

const namePattern = /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/;
const isName = (value: unknown): boolean =>
  typeof value === 'string' && value.length <= limits.nameLengthMax && namePattern.test(value);
const nameRule = `a name of small letters, digits and single dashes, at most ${limits.nameLengthMax} long`;

const serviceName = schemaFromPredicate<string>(nameRule, isName).refine(
  (name) => !reservedServices.includes(name),
  {
    error: ({ input }: ValidationIssue) =>
      `${describeValue(input)} is taken by the platform: give the service another name`,
  },
);
const systemName = schemaFromPredicate<string>(nameRule, isName).refine(
  (name) => !reservedSystems.includes(name),
  {
    error: ({ input }: ValidationIssue) =>
      `${describeValue(input)} is a command of holdfast: give the system another name`,
  },
);

const environmentName = textPatternSchema('a variable name', /^[A-Za-z_]\w*$/).refine(
  (name) => reservedEnvVariables[name] === undefined,
  {
    error: ({ input }: ValidationIssue) =>
      `is set by holdfast (${reservedEnvVariables[String(input)]}): leave it out here`,
  },
);

const isFunction = (value: unknown): boolean => typeof value === 'function';
const text = textPatternSchema('a text', /^[^\0]*$/);
const line = textPatternSchema('a text of one line', /^[^\0\r\n]+$/);
const numberFrom = (what: string, min: number, max: number) =>
  schemaFromPredicate<number>(
    `${what} from ${min} to ${max}`,
    (value) => typeof value === 'number' && value >= min && value <= max,
  );
const port = wholeNumberSchema(0, limits.portMax, ' (0 takes a free port)');
const zone = textPatternSchema(
  `a text of letters, digits and . _ -, at most ${limits.zoneLengthMax}`,
  new RegExp(`^[\\w.-]{1,${limits.zoneLengthMax}}$`),
);
const file = schemaFromPredicate<URL>(
  "a file URL such as new URL('./main.ts', import.meta.url)",
  (value) => value instanceof URL && value.protocol === 'file:',
);

const deploy = objectSchema('an object such as { volumeGiB: 10 }', {
  volumeGiB: wholeNumberSchema(1, 65_536).optional(),
  cpu: numberFrom('a number of cores', 0.001, 1_024).optional(),
  memoryMiB: wholeNumberSchema(16, 4_194_304).optional(),
  instancesMax: wholeNumberSchema(1, limits.instancesMax).optional(),
  env: recordSchema('texts', environmentName, text).optional(),
  secrets: listSchema('variable names', environmentName, limits.listLengthMax).optional(),
}).optional();

const runtime = {
  deploy,
  port: port.optional(),
  ports: listSchema('ports', port, limits.instancesMax).optional(),
  instances: wholeNumberSchema(1, limits.instancesMax).optional(),
  weight: numberFrom('a number', 0, limits.weightMax).optional(),
  zone: zone.optional(),
  zones: listSchema('zones', zone, limits.instancesMax).optional(),
  env: recordSchema('texts', environmentName, text).optional(),
  args: listSchema('texts', text, 100).optional(),
};

const aFunction = schemaFromPredicate<() => unknown>('a function', isFunction);

const command = objectSchema('a command { name, summary, run }', {
  name: schemaFromPredicate<string>(nameRule, isName),
  summary: line,
  usage: line.optional(),
  run: aFunction,
});

const flagsPattern = /^--([a-z]+(?:-[a-z]+)*)(?: <[^<>]+>)?$/;
const option = schemaFromPredicate<readonly [string, string]>(
  "an option ['--clients <count>', 'what it means']",
  (value) =>
    Array.isArray(value) &&
    value.length === 2 &&
    value.every((each) => typeof each === 'string' && /^[^\0\r\n]+$/.test(each)) &&
    flagsPattern.test(value[0]),
).refine(([flags]) => !reservedLoadTestOptionNames.includes(flagsPattern.exec(flags)?.[1] ?? ''), {
  error: ({ input }: ValidationIssue) =>
    `${describeValue((input as readonly string[])[0])} is an option of holdfast itself`,
});

const load = objectSchema('a load { summary, run }', {
  summary: line,
  options: listSchema('options', option, limits.loadOptionsMax).optional(),
  run: aFunction,
});

const outage = schemaFromPredicate<string>(nameRule, isName).refine(
  (name) => /(?<!^registry)-down$/.test(name),
  {
    error: ({ input }: ValidationIssue) =>
      `${describeValue(input)} must end in -down, and registry-down is there already`,
  },
);
const clients = schemaFromPredicate<() => unknown>(
  "a function such as () => import('./load/drill.ts')",
  isFunction,
);
const scenario = schemaFromPredicate<() => unknown>(
  "a function such as () => import('./scenario.ts')",
  isFunction,
);
const drill = objectSchema('a drill { clients }', {
  clients,
  transactions: objectSchema('{ participants, clients }', {
    participants: listSchema('services', text, limits.servicesMax),
    clients,
  }).optional(),
  notice: text.optional(),
  stores: listSchema('services', text, limits.servicesMax).optional(),
  outages: recordSchema('services', outage, text).optional(),
  bugs: listSchema('names', text, limits.servicesMax).optional(),
  leader: aFunction.optional(),
});

const api = schemaFromPredicate<object>('a contract made by defineApi', (value) =>
  Array.isArray(Object(value).bindings),
);

const tries = listSchema('texts', line, 20);

const system = objectSchema('a system made by defineSystem', {
  name: systemName,
  summary: line.optional(),
  services: recordSchema(
    'services',
    serviceName,
    objectSchema('a service { main, port }', { main: file, api: api.optional(), ...runtime }),
  ),
  routes: listSchema('routes', routeSchema, limits.routesMax).optional(),
  pages: staticPagesSchema.optional(),
  gateway: objectSchema('an object { defaults, services, auth }', gatewaySettingsSchemaFields).optional(),
  serve: objectSchema('an object { services, routes, gateway }', {
    services: recordSchema(
      'services',
      serviceName,
      objectSchema('a service { module, env }', { module: file, env: runtime.env }),
    ),
    routes: listSchema('routes', routeSchema, limits.routesMax).optional(),
    gateway: objectSchema('an object { defaults, services, auth }', gatewaySettingsSchemaFields).optional(),
  }).optional(),
  commands: listSchema('commands', command, limits.commandsMax).optional(),
  load: load.optional(),
  drill: drill.optional(),
  scenario: scenario.optional(),
  demo: aFunction.optional(),
  showcase: file.optional(),
  try: tries.optional(),
});

const serverShape = {
  port: port.optional(),
  env: recordSchema('texts', environmentName, text).optional(),
  main: file.optional(),
  deploy,
};
const server = objectSchema('an object { port } or false', serverShape);
const gateway = objectSchema('an object { port } or false', {
  ...serverShape,
  zone: zone.optional(),
  ...gatewaySettingsSchemaFields,
  trustedPeers: trustedProxiesSchema,
  ...gatewayNetworkSchemaFields,
});

const moduleService = objectSchema('a service { module }', {
  module: schemaFromPredicate<string | URL>("a file such as './orders.ts'", (value) => {
    return line.safeParse(value).success || file.safeParse(value).success;
  }),
  api: api.optional(),
  ...runtime,
});
const commandService = objectSchema('a service { command }', {
  command: line,
  health: textPatternSchema('a path such as "/health"', /^\/[\x21-\x7e]*$/).optional(),
  watch: listSchema('globs', line, limits.listLengthMax).optional(),
  ...runtime,
});
/**
 * The schema of a service override. It lists `module` and `command` only so that they can be suggested after
 * a typo.
 */
const override = objectSchema('an object of service options', {
  ...runtime,
  module: line.optional(),
  command: line.optional(),
});

const config = objectSchema('an object made by defineConfig', {
  systems: listSchema('systems', system, limits.systemsMax),
  services: recordSchema('services', text, z.unknown()).optional(),
  routes: listSchema('routes', routeSchema, limits.routesMax).optional(),
  pages: staticPagesSchema.optional(),
  drill: drill.optional(),
  scenario: scenario.optional(),
  try: tries.optional(),
  registry: server.or(z.literal(false)).optional(),
  gateway: gateway.or(z.literal(false)).optional(),
  collector: server.or(z.literal(false)).optional(),
  console: server.or(z.literal(false)).optional(),
  serve: serveConfigSchema,
  faults: booleanSchema.optional(),
  production: booleanSchema.optional(),
  ...clusterNetworkSchemaFields,
});

/** Returns everything that is wrong with the shape of a config. */
export function configShapeProblems(value: unknown): Problem[] {
  const { services, routes, pages, drill, scenario, try: tries } = (value ?? {}) as AnyConfig;
  const entries = typeof services === 'object' && services !== null ? Object.entries(services) : [];
  const hasApp = entries.some(([, service]) => isAppService(service));
  return [
    ...validationProblems(entries.length > 0 ? config.partial({ systems: true }) : config, value),
    ...entries.flatMap(([name, service]) => serviceProblems(name, service)),
    ...Object.entries(hasApp ? {} : { routes, pages, drill, scenario, try: tries }).flatMap(
      ([key, given]) => {
        const message = 'is for services with a module or a command, and the config lists none';
        return given === undefined ? [] : { path: [key], atKey: true, message };
      },
    ),
  ];
}

function serviceProblems(name: string, service: object | undefined): Problem[] {
  const path = ['services', name];
  if (!isAppService(service)) return validationProblems(override, service, path);
  if (service.module !== undefined && service.command !== undefined) {
    return [{ path, atKey: true, message: 'has both a module and a command: keep one of them' }];
  }
  return [
    ...validationProblems(serviceName, name, path).map((problem) => ({ ...problem, atKey: true })),
    ...validationProblems(service.module === undefined ? commandService : moduleService, service, path),
  ];
}

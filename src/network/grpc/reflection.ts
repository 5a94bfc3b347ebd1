import { type DescFile, type DescMessage, type DescService, toBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { errorCodes } from '../../foundation/std/index.ts';
import { Health } from './gen/health_pb.js';
import { ServerReflection as ReflectionV1 } from './gen/reflection_v1_pb.js';
import { ServerReflection as ReflectionV1Alpha } from './gen/reflection_v1alpha_pb.js';
import { type GrpcService, grpcService } from './service.ts';

/**
 * Returns both versions of the gRPC reflection service, because current tools still use the older one.
 * @internal
 */
export function reflectionServices(services: readonly DescService[]): readonly GrpcService[] {
  const described = [...services, ReflectionV1, ReflectionV1Alpha];
  const reflector = new Reflector(described);
  const made = [
    grpcService(ReflectionV1, { serverReflectionInfo: (requests) => reflector.to(requests) }),
    grpcService(ReflectionV1Alpha, { serverReflectionInfo: (requests) => reflector.to(requests) }),
  ];
  return made.map((service) => ({ ...service, isExempt: true }));
}

interface ReflectionRequest {
  readonly host: string;
  readonly messageRequest: { readonly case?: string | undefined; readonly value?: unknown };
}

class Reflector {
  readonly #services: readonly DescService[];
  readonly #files = new Map<string, DescFile>();
  readonly #symbols = new Map<string, DescFile>();

  constructor(services: readonly DescService[]) {
    this.#services = services.filter(
      ({ typeName }, at) => services.findIndex((each) => each.typeName === typeName) === at,
    );
    for (const service of this.#services) this.#add(service.file);
  }

  async *to<Request extends ReflectionRequest>(requests: AsyncIterable<Request>) {
    for await (const request of requests) {
      yield {
        validHost: request.host,
        originalRequest: request as never,
        messageResponse: this.#respond(request.messageRequest),
      };
    }
  }

  #respond({ case: kind, value }: ReflectionRequest['messageRequest']) {
    if (kind === 'listServices') {
      const service = this.#services.map(({ typeName }) => ({ name: typeName }));
      return { case: 'listServicesResponse' as const, value: { service } };
    }
    const file =
      kind === 'fileByFilename'
        ? this.#files.get(String(value))
        : kind === 'fileContainingSymbol'
          ? this.#symbols.get(String(value))
          : undefined;
    if (file === undefined) {
      const errorMessage = `Nothing is known of ${kind ?? 'an empty request'} ${String(value ?? '')}.`;
      const errorCode = errorCodes.not_found.grpc;
      return { case: 'errorResponse' as const, value: { errorCode, errorMessage } };
    }
    const fileDescriptorProto = withDependencies(file).map((each) =>
      toBinary(FileDescriptorProtoSchema, { ...each.proto, name: this.#nameOf(each) }),
    );
    return { case: 'fileDescriptorResponse' as const, value: { fileDescriptorProto } };
  }

  /** Renames the built-in health file to its standard path if a service has its own `health.proto`. */
  #nameOf(file: DescFile): string {
    const { name } = file.proto;
    const isTaken = (this.#files.get(name) ?? file) !== file;
    return file === Health.file && isTaken ? 'grpc/health/v1/health.proto' : name;
  }

  #add(file: DescFile): void {
    if (this.#files.has(this.#nameOf(file))) return;
    this.#files.set(this.#nameOf(file), file);
    for (const service of file.services) {
      this.#symbols.set(service.typeName, file);
      for (const method of service.methods) this.#symbols.set(`${service.typeName}.${method.name}`, file);
    }
    for (const name of typeNames(file.messages)) this.#symbols.set(name, file);
    for (const { typeName } of file.enums) this.#symbols.set(typeName, file);
    for (const dependency of file.dependencies) this.#add(dependency);
  }
}

function typeNames(messages: readonly DescMessage[]): string[] {
  return messages.flatMap(({ typeName, nestedEnums, nestedMessages }) => [
    typeName,
    ...nestedEnums.map((nested) => nested.typeName),
    ...typeNames(nestedMessages),
  ]);
}

function withDependencies(file: DescFile): DescFile[] {
  const found = new Set<DescFile>();
  const visit = (each: DescFile): void => {
    if (found.has(each)) return;
    found.add(each);
    for (const dependency of each.dependencies) visit(dependency);
  };
  visit(file);
  return [...found];
}

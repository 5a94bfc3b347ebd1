import { create, createFileRegistry, type DescService } from '@bufbuild/protobuf';
import {
  FileDescriptorSetSchema,
  file_google_protobuf_wrappers,
  type MethodOptions_IdempotencyLevel,
} from '@bufbuild/protobuf/wkt';
import { must } from '../../../foundation/std/index.ts';

export interface StringGrpcMethodSpec {
  readonly name: string;
  readonly clientStreaming?: boolean;
  readonly serverStreaming?: boolean;
  readonly idempotencyLevel?: MethodOptions_IdempotencyLevel;
}

const text = '.google.protobuf.StringValue';

/** Builds a test service without a proto file. Its methods take and return strings. */
export function stringGrpcServiceDescriptor(
  fullName: string,
  methods: readonly StringGrpcMethodSpec[],
): DescService {
  const dot = fullName.lastIndexOf('.');
  const file = {
    name: 'text-service.proto',
    package: fullName.slice(0, dot),
    syntax: 'proto3',
    dependency: ['google/protobuf/wrappers.proto'],
    service: [
      {
        name: fullName.slice(dot + 1),
        method: methods.map(({ idempotencyLevel, ...method }) => ({
          ...{ ...method, inputType: text, outputType: text },
          ...(idempotencyLevel === undefined ? {} : { options: { idempotencyLevel } }),
        })),
      },
    ],
  };
  const set = create(FileDescriptorSetSchema, { file: [file_google_protobuf_wrappers.proto, file] });
  return must(createFileRegistry(set).getService(fullName), `the service ${fullName}`);
}

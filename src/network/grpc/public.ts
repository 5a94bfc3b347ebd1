// What users import as `holdfast/grpc`.
export {
  type GrpcCall,
  type GrpcHandler,
  type GrpcHandlers,
  type GrpcService,
  grpcService,
} from './index.ts';

interface Sender {
  readonly service: string;
  readonly instance: string;
}

/** Our instances are named after their service; OpenTelemetry's SDKs give theirs a UUID. */
export const senderOf = ({ service, instance }: Sender): string =>
  instance.startsWith(service) ? instance : `${service} ${instance}`;

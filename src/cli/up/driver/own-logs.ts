import type { Attributes, Exporter, LogRecord } from '../../../foundation/telemetry/index.ts';
import { limits } from '../../limits.ts';

/** The name under which `up` logs its own lines. */
export const supervisorLogName = 'holdfast';

/** The service instance that a log line of `up` concerns. */
export interface LoggedServiceInstance {
  readonly service: string;
  readonly instance: string;
}

const itself: LoggedServiceInstance = { service: supervisorLogName, instance: supervisorLogName };

/**
 * Exports the log lines of `up` to the services' log endpoint. A line about an instance is attributed to that
 * instance, because a user looks there for the cause of a crash, which the instance cannot log itself. Lines
 * are buffered until `open`, after all services have started, since the exporter is slow to load.
 */
export class SupervisorLogExporter {
  readonly #opened = Promise.withResolvers<((resource: Attributes) => Exporter) | undefined>();
  /** One exporter per instance, since an exporter has a single resource. */
  readonly #exporters = new Map<string, Exporter>();
  #modules: ReturnType<typeof loadExporterModules> | undefined;
  #isOpen = false;

  send(level: LogRecord['level'], text: string, about: LoggedServiceInstance = itself): void {
    const message = about === itself ? ` ${text}` : ` holdfast up: ${text}`;
    const record = { wallMs: Date.now(), level, text: message, fields: {}, bound: {}, trace: undefined };
    void this.#opened.promise.then((create) => {
      if (create === undefined) return;
      const { service, instance } = about;
      const exporter =
        this.#exporters.get(instance) ??
        create({ 'service.name': service, 'service.instance.id': instance });
      this.#exporters.set(instance, exporter);
      exporter.addLog?.(record);
    });
  }

  /** Loads every file that the export needs, so that none is read from a release that is installed later. */
  load(): ReturnType<typeof loadExporterModules> {
    this.#modules ??= loadExporterModules();
    return this.#modules;
  }

  /** `variables` are those that configure a service's telemetry endpoint. */
  async open(variables: Readonly<Record<string, string | undefined>>): Promise<void> {
    this.#isOpen = true;
    const { Exporter, Meter, readTelemetryEnvironment, nodeHost } = await this.load();
    const { isDisabled, exporting, resource } = readTelemetryEnvironment(variables);
    if (isDisabled || exporting === undefined) {
      this.#opened.resolve(undefined);
      return;
    }
    const host = nodeHost({ faultsAllowed: false });
    const settings = { ...exporting, traces: false, metrics: false };
    this.#opened.resolve(
      (who) =>
        new Exporter({ host, settings, meter: new Meter(), resource: () => ({ ...resource, ...who }) }),
    );
  }

  /** Flushes the remaining lines, if the endpoint still accepts them. */
  async close(): Promise<void> {
    if (!this.#isOpen) return;
    await this.#opened.promise;
    const exporters = [...this.#exporters.values()];
    await Promise.all(exporters.map((exporter) => exporter.close(limits.ownLogsLeaveMaxMs)));
  }
}

async function loadExporterModules() {
  const [telemetry, { nodeHost }] = await Promise.all([
    import('../../../foundation/telemetry/index.ts'),
    import('../../../foundation/host/node/index.ts'),
  ]);
  await telemetry.Exporter.loadTransport();
  return { ...telemetry, nodeHost };
}

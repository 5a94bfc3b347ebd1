import { once } from 'node:events';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { http2ConnectionPreface, http2HeadersFrame } from './testing/frames.ts';
import { GrpcGatewayFixture, postGrpcRequest } from './testing/stage.ts';
import { type GrpcTestInstance, type grpcEchoHandlers, grpcTestHost } from './testing/subject.ts';

const stage = new GrpcGatewayFixture();

afterEach(() => stage.clear());

const emptyFrame = Buffer.alloc(5);
const say = { ':path': '/test.Subject/Say' };

/** A handler that accepts calls and never responds. */
const silent: Pick<typeof grpcEchoHandlers, 'say'> = {
  async say(text, { signal }) {
    await once(signal, 'abort');
    return text;
  },
};

/** The calls that a test holds in flight must not end by a timeout. */
const unhurried = { timeoutMs: 180_000 };

const inFlight = ({ grpc }: GrpcTestInstance) => expect.poll(() => grpc.callsUnderWay);

describe('load limits for gRPC calls', () => {
  it('counts calls against the in-flight limit, and frees their slots when they end', async () => {
    const instance = await stage.instance(silent);
    const services = { subject: { inFlightMax: 2, queueLengthMax: 0 } };
    const { service } = await stage.gateway([instance.port], unhurried, { services });
    const taken = stage.session(service.address);
    for (let call = 0; call < 2; call++) postGrpcRequest(taken, say, emptyFrame).catch(() => {});
    await inFlight(instance).toBe(2);
    const session = stage.session(service.address);
    const { headers } = await postGrpcRequest(session, say, emptyFrame);
    expect(headers).toMatchObject({ 'grpc-status': '14', 'grpc-retry-pushback-ms': '1000' });
    taken.destroy();
    await inFlight(instance).toBe(0);
    postGrpcRequest(session, say, emptyFrame).catch(() => {});
    await inFlight(instance).toBe(1);
  });

  it('sheds calls of a sheddable route at 70 percent of the in-flight limit', async () => {
    const instance = await stage.instance(silent);
    const services = { subject: { inFlightMax: 10 } };
    const { service } = await stage.gateway(
      [instance.port],
      { ...unhurried, priority: 'sheddable' },
      { services },
    );
    const session = stage.session(service.address);
    for (let call = 0; call < 7; call++) postGrpcRequest(session, say, emptyFrame).catch(() => {});
    await inFlight(instance).toBe(7);
    const { headers } = await postGrpcRequest(session, say, emptyFrame);
    expect(headers).toMatchObject({ 'grpc-status': '14', 'grpc-retry-pushback-ms': '1000' });
  });

  it('logs an alert when an instance exceeds its load threshold', async () => {
    const { port } = await stage.instance();
    const services = { subject: { loadAlertPerS: 3 } };
    const { service, logged } = await stage.gateway([port], unhurried, { services });
    const session = stage.session(service.address);

    // The clock stands still, so that all calls fall into one second.
    const { clock } = grpcTestHost;
    const nowMs = clock.nowMs();
    using _frozen = vi.spyOn(clock, 'nowMs').mockReturnValue(nowMs);
    for (let call = 0; call < 4; call++) await postGrpcRequest(session, say, emptyFrame);
    const text = `ALERT: Load on subject [127.0.0.1:${port}] has exceeded 3 req/s`;
    expect(logged.join('')).toContain(text);
  });

  it('limits concurrent streams per connection, even if the client ignores the setting', async () => {
    const instance = await stage.instance(silent);
    const { service, connect } = await stage.gateway([instance.port], unhurried);
    const session = stage.session(service.address);
    await once(session, 'remoteSettings');
    const callsMax = 128;
    expect(session.remoteSettings.maxConcurrentStreams).toBe(callsMax);
    const calls = Array.from({ length: callsMax + 10 }, (_, index) =>
      http2HeadersFrame(say[':path'], 2 * index + 1),
    );
    const flood = await connect();
    flood.write(Buffer.concat([http2ConnectionPreface, ...calls]));
    await inFlight(instance).toBe(callsMax);
    expect(
      (await postGrpcRequest(session, { ':path': '/test.Subject/List' }, emptyFrame)).trailers,
    ).toMatchObject({
      'grpc-status': '0',
    });
    expect(instance.grpc.callsUnderWay).toBe(callsMax);
  });
});

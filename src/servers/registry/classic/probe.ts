import { createRequire } from 'node:module';
import type { Client } from 'undici';
import { authorityOf, describeError } from '../../../foundation/std/index.ts';
import { clusterUndiciConnector } from '../../../foundation/tls/index.ts';
import { type ProbeOutcome, limits as registryLimits } from '../../../network/registry/index.ts';
import { limits } from './limits.ts';

export const healthProbePath = '/utilities/status';

/**
 * Sends a health probe. Any 2xx passes once its body is read, in full or up to the limit. Each probe uses a
 * new connection, which detects a process that no longer accepts any, and leaves none open. Redirects are not
 * followed. The returned function cancels the probe without calling `done`. The caller sets the timeout.
 */
export function sendHealthProbe(
  { host, port }: { readonly host: string; readonly port: number },
  done: (outcome: ProbeOutcome) => void,
): () => void {
  // Loaded here, because most registries never probe.
  const undici: typeof import('undici') = createRequire(import.meta.url)('undici');
  const client = new undici.Client(`http://${authorityOf({ host, port })}`, {
    pipelining: 1,
    allowH2: false,
    maxHeaderSize: limits.probeHeadBytesMax,
    connect: clusterUndiciConnector(registryLimits.probeTimeoutMs),
    headersTimeout: 0,
    bodyTimeout: 0,
  });
  let isEnded = false;
  const end = (): void => {
    isEnded = true;
    // This aborts a request in flight. An error on closing no longer affects the result.
    client.destroy().catch(() => {});
  };
  requestStatus(client).then((outcome) => {
    if (isEnded) return;
    end();
    done(outcome);
  });
  return end;
}

async function requestStatus(client: Client): Promise<ProbeOutcome> {
  try {
    const { statusCode, body } = await client.request({
      method: 'GET',
      path: healthProbePath,
      reset: true,
    });
    await body.dump({ limit: limits.probeResponseBytesMax });
    return statusCode >= 200 && statusCode < 300
      ? { ok: true }
      : { ok: false, why: `it responded with ${statusCode}` };
  } catch (error) {
    return { ok: false, why: describeError(error) };
  }
}

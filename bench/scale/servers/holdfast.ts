import { defineApi, implement } from 'holdfast';
import { z } from 'zod';

const bytes = Buffer.alloc(50_000_000, 'holdfast');

export const Files = defineApi('files', {
  cpuUsage: { http: 'GET /cpu', output: z.object({ user: z.int(), system: z.int() }) },
  download: {
    http: 'GET /download',
    input: z.object({ size: z.int() }),
    download: { bytesMax: bytes.length },
  },
  submit: {
    http: 'POST /form',
    form: { bytesMax: 2 * bytes.length },
    input: z.object({
      rows: z.array(z.object({ name: z.string(), quantity: z.int() })).default([]),
      file: z.file(),
    }),
    output: z.int(),
  },
});

export default implement(Files, {
  handlers: {
    cpuUsage: async () => process.cpuUsage(),
    download: async ({ size }) => ({ type: 'application/octet-stream', body: bytes.subarray(0, size) }),
    submit: async ({ file }) => file.size,
  },
});

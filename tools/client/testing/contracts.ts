import { defineApi } from 'holdfast';
import { z } from 'zod';

export const PhotoAlbumTestApi = defineApi(
  'album',
  {
    signIn: { http: 'POST /session', input: z.object({ name: z.string() }) },
    add: {
      http: 'POST /photos',
      auth: 'required',
      upload: { bytesMax: 5_000_000, types: ['image/*'] },
      output: z.int(),
    },
    follow: {
      http: 'GET /photos',
      auth: 'required',
      stream: z.object({ id: z.int(), owner: z.string(), bytes: z.int(), pid: z.int() }),
      cursor: ({ id }) => id,
    },
    leave: { http: 'POST /leave', status: 303 },
  },
  { credentials: { cookie: 'session' } },
);

import { implement } from 'holdfast/api';
import { nodeHost } from 'holdfast/host/node';
import { Tokens } from 'holdfast/identity';
import { runService } from 'holdfast/service';
import { PhotoAlbumTestApi } from './contracts.ts';

const album = implement(PhotoAlbumTestApi, {
  database: { migrations: ['CREATE TABLE photos (id {id}, owner TEXT NOT NULL, bytes INTEGER NOT NULL)'] },
  start: (context) => Tokens.open(context),
  stop: (tokens) => tokens.close(),
  authenticate: ({ cookies }, { state }) => state.verify(cookies.session),
  handlers: {
    signIn: async ({ name }, { state, response }) => response.cookie('session', await state.issue(name)),
    async add(_, { file, user, database, notifications }) {
      const photo = { owner: user.id, bytes: (await file.bytes()).length };
      await database.insertInto('photos').values(photo).execute();
      notifications.notify('photos');
      return process.pid;
    },
    async *follow(_, { after, database, notifications, signal }) {
      let last = Number(after ?? 0);
      for await (const _ of notifications.watch('photos', signal)) {
        const query = database.selectFrom('photos').selectAll().where('id', '>', last).orderBy('id');
        for (const photo of await query.execute()) {
          yield { ...photo, pid: process.pid };
          last = photo.id;
        }
      }
    },
    leave(_, { response }) {
      response.clearCookie('session');
      response.redirect('/');
    },
  },
});

await runService(album, { host: nodeHost({ faultsAllowed: false }) });

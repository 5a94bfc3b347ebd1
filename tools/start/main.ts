// `npm start`: runs `holdfast up` from the shared build, with the settings of a demonstration.
import { ensureSharedBuild } from '../build/ensure.ts';

ensureSharedBuild();

// By default, glibc keeps the 19 MiB of a password hash in every thread that has computed one.
process.env.MALLOC_MMAP_THRESHOLD_ ??= String(2 ** 20);
process.env.MALLOC_TRIM_THRESHOLD_ ??= String(2 ** 21);
// A small young generation saves memory in each process, and costs about a tenth more CPU under load.
process.env.NODE_OPTIONS = `--max-semi-space-size=2 ${process.env.NODE_OPTIONS ?? ''}`.trim();
// Exports of metrics every ten seconds would be a tenth of the idle CPU. The console does not use them.
process.env.OTEL_METRIC_EXPORT_INTERVAL ??= '30000';

// Echo's specification asks for a log line for each request.
process.argv.splice(process.argv.indexOf('up') + 1, 0, '--quiet', '--show-logs', 'echo-a,echo-b');

await import(new URL('../../src/cli/bin.mjs', import.meta.url).href);

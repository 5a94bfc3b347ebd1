// One instance of the soak with kills. Its schedules are due every 1 or 1.5 s.
import { nodeHost } from 'holdfast/host/node';
import * as library from 'holdfast/jobs';
import { runService } from 'holdfast/service';
import { keyedDesk } from '../keyed-desk.ts';

await runService(keyedDesk(library, 500), { host: nodeHost({ faultsAllowed: false }) });

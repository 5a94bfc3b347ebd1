// One instance of the soak with kills. Its schedules are due every 400 or 600 ms.
import { nodeHost } from 'holdfast/host/node';
import * as library from 'holdfast/jobs';
import { runService } from 'holdfast/service';
import { keyedDesk } from '../keyed-desk.ts';

await runService(keyedDesk(library, 200), { host: nodeHost({ faultsAllowed: false }) });

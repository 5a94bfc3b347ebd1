import { readChatEnvironment } from './environment.ts';
import { chatService } from './service.ts';

/** Chat under `holdfast serve`. */
export default chatService(readChatEnvironment(process.env), { isServed: true });

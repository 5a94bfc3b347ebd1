import { checkEchoResponse, runClosedCallLoop } from '../loop.ts';

const url = `http://127.0.0.1:${process.argv[2]}/echo?msg=hello`;

await runClosedCallLoop(async () => checkEchoResponse(await (await fetch(url)).json()));

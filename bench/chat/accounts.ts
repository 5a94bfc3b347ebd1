import path from 'node:path';
import type { ServiceProcess } from 'holdfast/service/testing';
import { cpuUsOf } from '../measure/child.ts';
import { type WrkOptions, wrk } from '../measure/programs.ts';
import { authLoadTestSeconds, signInClientCount, tokenCheckClientCount } from './settings.ts';

export interface AuthServiceThroughput {
  readonly signIns: ThroughputAndCpu;
  readonly checks: ThroughputAndCpu;
}

export interface ThroughputAndCpu {
  readonly perS: number;
  /** The authentication service's CPU time per request. */
  readonly cpuUs: number;
}

const account = { username: 'accounts', password: 'the word of accounts' };

/** Measures the authentication service's throughput of sign-ins and user lookups. */
export async function measureAuthServiceThroughput(authen: ServiceProcess): Promise<AuthServiceThroughput> {
  const names = { first_name: 'Bench', last_name: 'Customer' };
  await authen.ask('POST', '/authen/signup', { ...account, ...names });
  const { body } = await authen.ask('POST', '/authen/signin', account);
  const script = path.join(import.meta.dirname, 'sign-in.lua');
  const headers = [`Authorization: Bearer ${body.token}`];
  const measure = (
    target: string,
    options: Pick<WrkOptions, 'connections' | 'script'>,
  ): ThroughputAndCpu => {
    const before = cpuUsOf(authen.pid as number);
    const lookupOptions = { ...options, headers, seconds: authLoadTestSeconds };
    const { perS, requests, errors } = wrk(`${authen.url}${target}`, lookupOptions);
    if (errors > 0) throw new Error(`${errors} requests to ${target} failed.`);
    return { perS, cpuUs: (cpuUsOf(authen.pid as number) - before) / requests };
  };
  const check = `/utilities/check?user_id=${body.user_id}`;
  return {
    signIns: measure('/authen/signin', { connections: signInClientCount, script }),
    checks: measure(check, { connections: tokenCheckClientCount }),
  };
}

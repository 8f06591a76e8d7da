/** The series that history has of one host. */

import type { HostSeries } from '../generated/HostSeries';
import { apiAddress, request, type Fetch } from '../request';

export async function readStoredSeries(
  host: string,
  signal: AbortSignal,
  fetch: Fetch,
): Promise<HostSeries> {
  const address = apiAddress(`hosts/${encodeURIComponent(host)}/series`);
  return (await request(address, { signal }, fetch)) as HostSeries;
}

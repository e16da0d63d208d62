// Keeps the result of a read that makes the member scan a table, so that it is not repeated after each change in the cluster.

import { get } from './api.js';
import { member } from './transport.js';

/**
 * Calls `read`, unless the view has kept its result since it was last reloaded. A page can have one such read.
 *
 * @param {(result: any) => boolean} [wasCostly] other results are not kept, and so stay live
 */
export async function costlyRead(view, read, wasCostly = () => true) {
  const kept = view.kept.read;
  if (kept) {
    // The headers of any response show whether the cluster has changed, and every user may read this route.
    await get('/cluster/time');
    return kept.result;
  }
  const result = await read();
  if (wasCostly(result)) view.kept.read = { result, index: member.index };
  return result;
}

/** Whether the cluster has changed since the kept result was read. */
export const hasOutdatedRead = ({ kept }) => kept.read != null && kept.read.index < member.index;

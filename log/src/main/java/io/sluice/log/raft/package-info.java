/**
 * Implements the replicated log on JRaft: its storage, snapshots, membership and node. Only this package and
 * {@code rpc} use JRaft.
 */
@NullMarked
package io.sluice.log.raft;

import org.jspecify.annotations.NullMarked;

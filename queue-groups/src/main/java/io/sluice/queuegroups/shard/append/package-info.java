/**
 * Gets commands into the log. {@code FairQueue} orders them by fair queuing between tenants, and {@code Proposer} packs
 * them into entries. {@code DiskThrottle} holds heavy tenants back while {@code ClusterContention} finds a replica's
 * disk contended.
 */
@NullMarked
package io.sluice.queuegroups.shard.append;

import org.jspecify.annotations.NullMarked;

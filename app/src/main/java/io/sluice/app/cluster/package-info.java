/** Enters the cluster, and keeps the members and leaders of the logs as the control shard decides. */
@NullMarked
package io.sluice.app.cluster;

import org.jspecify.annotations.NullMarked;

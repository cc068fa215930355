/** Commands on their way into the log: fair turns between tenants, and packing into entries. */
@NullMarked
package io.sluice.queuegroups.shard.append;

import org.jspecify.annotations.NullMarked;

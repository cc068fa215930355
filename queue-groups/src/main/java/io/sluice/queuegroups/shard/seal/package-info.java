/** Encrypts the bodies in log entries, and decrypts them for readers. */
@NullMarked
package io.sluice.queuegroups.shard.seal;

import org.jspecify.annotations.NullMarked;

/** Publishes snapshots and changes of PostgreSQL tables. */
@NullMarked
package io.sluice.connect.cdc;

import org.jspecify.annotations.NullMarked;

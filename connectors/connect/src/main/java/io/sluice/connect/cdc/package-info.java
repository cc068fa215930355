/** Publishes the changes of a PostgreSQL table, with Debezium. */
@NullMarked
package io.sluice.connect.cdc;

import org.jspecify.annotations.NullMarked;

/** Publishes and deletes the rows of an outbox table. */
@NullMarked
package io.sluice.connect.outbox;

import org.jspecify.annotations.NullMarked;

/** Kafka's transactions: a home group decides them, and each group with their records follows (docs/adr/0226). */
@NullMarked
package io.sluice.queuegroups.machine.transaction;

import org.jspecify.annotations.NullMarked;

/** What Kafka's adapter and a queue group say to each other about transactions. */
@NullMarked
package io.sluice.queuegroups.api.transaction;

import org.jspecify.annotations.NullMarked;

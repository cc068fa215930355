/** The scenarios of {@code bench forms}, which measures topics, streams, state queues and fair queuing. */
@NullMarked
package io.sluice.benchmark.queuetypes;

import org.jspecify.annotations.NullMarked;

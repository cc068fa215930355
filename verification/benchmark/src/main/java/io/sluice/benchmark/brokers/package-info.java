/** Starts the other brokers with which Sluice is compared, and loads their client libraries. */
@NullMarked
package io.sluice.benchmark.brokers;

import org.jspecify.annotations.NullMarked;

/** Sets up Vert.x and Hazelcast: the event bus between nodes, and the shared token buckets. */
@NullMarked
package io.sluice.app.grid;

import org.jspecify.annotations.NullMarked;

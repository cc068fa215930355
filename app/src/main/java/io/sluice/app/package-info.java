/** The node: starts Vert.x and Hazelcast and wires the modules together. Start with {@code NodeStarter}. */
@NullMarked
package io.sluice.app;

import org.jspecify.annotations.NullMarked;

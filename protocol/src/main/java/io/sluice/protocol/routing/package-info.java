/** Exchanges and bindings as values, with the one encoding that frames, commands and snapshots share. */
@NullMarked
package io.sluice.protocol.routing;

import org.jspecify.annotations.NullMarked;

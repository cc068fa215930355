/** The JSON protocol over WebSocket and HTTP: translates to and from operations, and decides nothing. */
@NullMarked
package io.sluice.gateway.json;

import org.jspecify.annotations.NullMarked;

/** The binary protocol over TCP and WebSocket. Of the gateway, only it and its dialects know frames (ADR 0190). */
@NullMarked
package io.sluice.gateway.binary;

import org.jspecify.annotations.NullMarked;

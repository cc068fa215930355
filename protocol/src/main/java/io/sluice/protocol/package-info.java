/** Values, frames, codecs and error codes that clients share. What only the server needs goes elsewhere (ADR 0190). */
@NullMarked
package io.sluice.protocol;

import org.jspecify.annotations.NullMarked;

/** Older layouts of the binary protocol's frames. */
@NullMarked
package io.sluice.gateway.api.dialect;

import org.jspecify.annotations.NullMarked;

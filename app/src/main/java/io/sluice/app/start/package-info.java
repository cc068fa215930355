/** What every step of a start uses: waiting, refusing, readiness, and closing what was opened. */
@NullMarked
package io.sluice.app.start;

import org.jspecify.annotations.NullMarked;

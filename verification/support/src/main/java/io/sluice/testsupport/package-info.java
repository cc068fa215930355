/** Code that the tests of all modules share. */
@NullMarked
package io.sluice.testsupport;

import org.jspecify.annotations.NullMarked;

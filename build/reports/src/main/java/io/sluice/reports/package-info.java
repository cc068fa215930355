/** Compares the test classes of a checkout with the reports that Surefire and Failsafe have written. */
@NullMarked
package io.sluice.reports;

import org.jspecify.annotations.NullMarked;

/** The reports in which nodes tell each other their addresses, their load and the state of their replicas. */
@NullMarked
package io.sluice.app.report;

import org.jspecify.annotations.NullMarked;

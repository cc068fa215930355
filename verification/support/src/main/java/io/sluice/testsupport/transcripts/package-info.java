/** Transcripts of what clients saw from another broker, with which tests compare Sluice. */
@NullMarked
package io.sluice.testsupport.transcripts;

import org.jspecify.annotations.NullMarked;

package io.sluice.testsupport;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a parameterized or repeated test that runs one scenario for many seeds or protocols. An ordinary CI run takes a
 * share of its cases, which the commit id chooses. Every other run takes all cases.
 *
 * <p>Tests of released data, of upgrades and of lost messages must not have this annotation.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(CommitShare.class)
public @interface Sampled {
    /** One case runs out of this many. The test needs at least this many cases, so that some case always runs. */
    int oneIn();
}

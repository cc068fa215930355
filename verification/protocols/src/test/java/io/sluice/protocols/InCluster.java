package io.sluice.protocols;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** The {@link Account} of this test, or of all tests of this class, is in the cluster of three nodes. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Tag(InCluster.TAG)
public @interface InCluster {
    String TAG = "cluster";
}

package io.sluice.protocols;

import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;

/** Runs the classes with a test {@link InCluster} first, so that {@link SharedNodes} can end the cluster early. */
public final class ClusterClassesFirst implements ClassOrderer {
    @Override
    public void orderClasses(ClassOrdererContext context) {
        // TurnedAwayIT kills two nodes, which need no restart if it is the last class in the cluster.
        context.getClassDescriptors()
                .sort(Comparator.comparing((ClassDescriptor each) -> !needsCluster(each.getTestClass()))
                        .thenComparing(each -> each.getTestClass() == TurnedAwayIT.class));
    }

    static boolean needsCluster(Class<?> tests) {
        return tests.isAnnotationPresent(InCluster.class)
                || Stream.of(tests.getDeclaredMethods()).anyMatch(test -> test.isAnnotationPresent(InCluster.class));
    }
}

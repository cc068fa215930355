package io.sluice.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class CommitShareTest {
    /** Only the tests below run this class. */
    static final class Example {
        @Sampled(oneIn = 3)
        @ParameterizedTest(name = "{0}")
        @ValueSource(ints = {1, 2, 3, 4, 5, 6})
        void sampled(int seed) {
            assertThat(seed).isPositive();
        }
    }

    private final List<String> reasons = new ArrayList<>();

    private List<String> casesOf(String commit) {
        List<String> ran = new ArrayList<>();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(Example.class))
                                .configurationParameter(CommitShare.PROPERTY, commit)
                                .build(),
                        new TestExecutionListener() {
                            @Override
                            public void executionStarted(TestIdentifier test) {
                                if (test.isTest()) {
                                    ran.add(test.getDisplayName());
                                }
                            }

                            @Override
                            public void executionSkipped(TestIdentifier test, String reason) {
                                reasons.add(reason);
                            }
                        });
        return ran;
    }

    @Test
    void allCasesRunWithoutACommit() {
        assertThat(casesOf("")).containsExactly("1", "2", "3", "4", "5", "6");
    }

    @Test
    void aCommitAlwaysRunsTheSameShareAndReportsTheRest() {
        List<String> share = casesOf("980bd305");

        assertThat(reasons).hasSize(4).containsOnly("not in the share of this commit");
        assertThat(share).hasSize(2).isEqualTo(casesOf("980bd305"));
    }

    @Test
    void aFewCommitsRunEveryCase() {
        Set<String> ran = new HashSet<>();
        List.of("2b4fd87a", "5ef42002", "e7075641", "ab513197", "1de27e81", "48999378", "980bd305")
                .forEach(commit -> ran.addAll(casesOf(commit)));

        assertThat(ran).hasSize(6);
    }
}

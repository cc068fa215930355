package io.sluice.cli.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PolicyOrderTest {
    private static final Map<String, DeclaredPolicy> NOW = Map.of("strong", policy("strong", "^(a|b)", 10, "1000"));

    private static DeclaredPolicy policy(String name, String pattern, int priority, String maxLength) {
        return new DeclaredPolicy(name, pattern, "all", priority, Map.of("max-length", maxLength));
    }

    private static List<String> orderWithNewLimit(String maxLength) {
        List<DeclaredPolicy> wanted =
                List.of(policy("weak", ".*", 0, maxLength), policy("strong", "^(a|c)", 10, "1000"));
        return DeclaredPolicy.changesInOrder(wanted, NOW).stream()
                .map(DeclaredPolicy::name)
                .toList();
    }

    @Test
    void aNewPolicyWithTheSameDefinitionComesFirst() {
        assertThat(orderWithNewLimit("1000")).containsExactly("weak", "strong");
    }

    @Test
    void aWeakerPolicyWithAnotherLimitNeverAppliesForAMoment() {
        assertThat(orderWithNewLimit("10")).containsExactly("strong", "weak");
    }
}

package io.sluice.cli.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;

class DeletedTenantOptionsTest {
    @Test
    void theGuaranteedGracePeriodsAreNamed() throws Exception {
        JsonNode tenants = new ObjectMapper().readTree("""
                [{"tenant": "ci", "account": "7", "guaranteed": false},
                 {"tenant": "acme", "account": "3", "guaranteed": true}]
                """);

        assertThat(DeletedTenantOptions.describeGuarantees(tenants))
                .containsExactly(
                        "guaranteed: acme (account 3)",
                        "the others are purged earlier if disk space or memory runs short");
    }
}

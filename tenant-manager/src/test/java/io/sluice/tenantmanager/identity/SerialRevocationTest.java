package io.sluice.tenantmanager.identity;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SerialRevocationTest {
    @Test
    void aTokenIsRevokedByItsSerialHoweverThatIsWritten() throws LoginRefused {
        for (String serial : List.of("004711", "5F03A1", "5f:03", "SN-7")) {
            SignedClaims token = new SignedClaims(Map.of("serial", List.of(serial)), 1, "signer");
            token.requireCurrent(0, Set.of("serial=1"));
            assertThatThrownBy(() -> token.requireCurrent(0, Set.of(SignedClaims.revocation("serial=" + serial))))
                    .hasMessageContaining("revoked by its claim serial");
        }
    }
}

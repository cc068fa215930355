package io.sluice.tenantmanager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevokedCertificatesTest {
    private final ControlState state = new ControlState();
    private final ControlMachine machine = new ControlMachine(state);

    private ControlResult apply(ControlCommand command) {
        return machine.apply(state.lastIndex() + 1, new ControlEntry(1, "admin", "", "", command))
                .result();
    }

    private ControlResult revoke(int key) {
        return apply(new NodeCommand.RevokeCertificate(fingerprint(key)));
    }

    private static String fingerprint(int key) {
        return "%064x".formatted(key);
    }

    @BeforeEach
    void formTheCluster() {
        apply(new NodeCommand.EnterNode("n1", 6, List.of("n1"), 1, 1, List.of(), false));
    }

    @Test
    void eachKeyIsListedOnceAndSurvivesASnapshot(@TempDir Path folder) throws Exception {
        SnapshotFile file = new SnapshotFile();
        assertThat(new String(file.encode(state.image()), StandardCharsets.UTF_8))
                .doesNotContain("revokedCertificates");
        List.of(2, 1, 2).forEach(this::revoke);
        file.capture(state).write(folder);
        ControlState restored = new ControlState();
        file.restore(restored, folder);
        assertThat(restored.revokedCertificates()).containsExactly(fingerprint(2), fingerprint(1));
    }

    @Test
    void aFullListRefusesOnlyNewKeys() {
        state.revokedCertificates(IntStream.range(0, Bounds.REVOKED_CERTIFICATES)
                .mapToObj(RevokedCertificatesTest::fingerprint)
                .toList());
        assertThat(revoke(0)).isInstanceOf(ControlResult.Done.class);
        assertThat(((ControlResult.Refused) revoke(Bounds.REVOKED_CERTIFICATES)).message())
                .contains("change the CA");
    }
}

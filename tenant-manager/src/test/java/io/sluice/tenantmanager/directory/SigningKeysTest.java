package io.sluice.tenantmanager.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.KeySpec;
import io.sluice.tenantmanager.control.command.ControlCommand.SigningSpec;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.fakes.RequestSignature;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SigningKeysTest {
    private static final String ID = "SLQ" + "A".repeat(17);
    private static final String OTHER_ID = "SLQ" + "B".repeat(17);
    /** That of the examples in the specification of AWS Signature Version 4. */
    private static final String SECRET = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";

    private final ControlState state = new ControlState();
    private final ControlMachine machine = new ControlMachine(state);
    private final SigningSecrets secrets = new SigningSecrets(ClusterKeys.parse("k".repeat(43)));
    private final TenantDirectory directory = new TenantDirectory(state, secrets, state::timeMs);
    private long index;

    private void apply(ControlCommand command) {
        ControlMachine.Applied applied = machine.apply(++index, new ControlEntry(index, "admin", "", "", command));
        applied.tenants().forEach(directory::update);
        state.verify();
    }

    private void onboard(String tenant) {
        apply(new ControlCommand.PutTenant(
                tenant,
                null,
                null,
                LimitPatch.NOTHING,
                null,
                List.of(new ControlCommand.GroupSpec("orders", null, List.of())),
                List.of(),
                false,
                1,
                Bounds.FIRST_ACCOUNT,
                null,
                null));
    }

    private long id(String tenant) {
        return Objects.requireNonNull(directory.tenant(tenant)).tenantId();
    }

    private void addKey(String tenant, String accessKeyId, String sealed) {
        apply(new ControlCommand.AddKey(
                tenant,
                new KeySpec("app", "ab".repeat(32), List.of("publish:orders/*")),
                new SigningSpec(id(tenant), accessKeyId, "orders", sealed)));
    }

    @BeforeEach
    void makeKey() {
        directory.caughtUp();
        onboard("acme");
        onboard("other");
        addKey("acme", ID, secrets.seal(id("acme"), ID, SECRET));
    }

    private boolean accepts(String accessKeyId, String secret) {
        return directory.authenticate(RequestSignature.of(accessKeyId, secret)) instanceof AuthResult.Granted;
    }

    @Test
    void takesTheSignatureOfTheSpecification() {
        String scope = "20150830/us-east-1/iam/aws4_request";
        String request = "AWS4-HMAC-SHA256\n20150830T123600Z\n" + scope
                + "\nf536975d06c0309214f805bb90ccff089219ecd68b2577efef23edd43b7e1a59";
        byte[] signature = HexFormat.of().parseHex("5d672d79c15b13162d9279b0855cfba6789a8edb4c82c400e06b5924a6f2b5d7");

        AuthResult.Granted granted =
                (AuthResult.Granted) directory.authenticate(new Credential.Signature(ID, scope, request, signature));

        assertThat(granted.principal().tenant()).isEqualTo("acme");
        assertThat(granted.principal().permissions().mayPublish("orders", "created"))
                .isTrue();
        assertThat(granted.principal().permissions().mayConsume("orders", "created"))
                .isFalse();
    }

    @Test
    void refusesEverythingElseInTheSameWords() {
        Credential.Signature right = RequestSignature.of(ID, SECRET);
        assertThat(directory.authenticate(right)).isInstanceOf(AuthResult.Granted.class);
        List<Credential> wrong = List.of(
                RequestSignature.of(ID, SECRET + "x"),
                RequestSignature.of(OTHER_ID, SECRET),
                RequestSignature.of("acme", SECRET),
                RequestSignature.of("", ""),
                RequestSignature.of(ID, SECRET, "20261122/eu/sqs/aws4_request/more", "x"),
                RequestSignature.of(ID, SECRET, "", "x"),
                new Credential.Signature(ID, right.scope(), right.stringToSign() + " ", right.signature()),
                new Credential.Signature(
                        ID, right.scope().replace("eu", "us"), right.stringToSign(), right.signature()),
                new Credential.Signature(ID, right.scope(), right.stringToSign(), new byte[0]));
        for (Credential credential : wrong) {
            assertThat(directory.authenticate(credential))
                    .isEqualTo(new AuthResult.Refused(ErrorCode.UNAUTHENTICATED, "tenant or key is not right"));
        }
    }

    @Test
    void isFoundByItsIdUntilItIsRevoked() {
        assertThat(Objects.requireNonNull(directory.signingKey(ID)).group()).isEqualTo("orders");
        assertThat(directory.signingKey(OTHER_ID)).isNull();

        apply(new ControlCommand.RevokeKey("acme", "app", false));

        assertThat(directory.signingKey(ID)).isNull();
        assertThat(accepts(ID, SECRET)).isFalse();
    }

    @Test
    void endsWithItsTenant() {
        apply(new ControlCommand.SuspendTenant("acme", true));
        assertThat(directory.authenticate(RequestSignature.of(ID, SECRET)))
                .isInstanceOfSatisfying(
                        AuthResult.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.TENANT_SUSPENDED));

        apply(new ControlCommand.DeleteTenant("acme"));
        assertThat(directory.signingKey(ID)).isNull();
        onboard("acme");
        assertThat(accepts(ID, SECRET)).isFalse();
    }

    @Test
    void hasTwoSecretsWhileItIsRotated() {
        apply(new ControlCommand.RotateKey(
                "acme", "app", "cd".repeat(32), 60_000, secrets.seal(id("acme"), ID, "another")));
        assertThat(accepts(ID, SECRET)).isTrue();
        assertThat(accepts(ID, "another")).isTrue();

        apply(new ControlCommand.EndSecret("acme", "app", true, 0));
        assertThat(accepts(ID, SECRET)).isFalse();
        assertThat(accepts(ID, "another")).isTrue();
    }

    @Test
    void aSealedSecretIsWorthNothingElsewhere() {
        String sealed = secrets.seal(id("acme"), ID, SECRET);
        addKey("other", OTHER_ID, sealed);
        assertThat(accepts(OTHER_ID, SECRET)).isFalse();

        assertThat(secrets.open(id("acme"), ID, sealed)).isEqualTo(SECRET);
        assertThat(secrets.open(id("acme"), OTHER_ID, sealed)).isNull();
        assertThat(secrets.open(id("other"), ID, sealed)).isNull();
    }

    @Test
    void aKeyThatWasEncryptedForAReplacedTenantOrNamesNoGroupIsNotMade() {
        apply(new ControlCommand.DeleteTenant("other"));
        onboard("other");
        apply(new ControlCommand.AddKey(
                "other",
                new KeySpec("app", "ab".repeat(32), List.of("publish:*/*")),
                new SigningSpec(id("acme"), OTHER_ID, "orders", "x")));
        apply(new ControlCommand.AddKey(
                "other",
                new KeySpec("app", "ab".repeat(32), List.of("publish:*/*")),
                new SigningSpec(id("other"), OTHER_ID, "none", "x")));

        assertThat(directory.signingKey(OTHER_ID)).isNull();
        assertThat(directory.hasKey(id("other"), "app")).isFalse();
    }

    @Test
    void twoTenantsNeverHaveOneAccount() {
        assertThat(Objects.requireNonNull(directory.tenant("acme")).account()).isEqualTo("100000000000");
        assertThat(Objects.requireNonNull(directory.tenant("other")).account()).isEqualTo("100000000001");
    }
}

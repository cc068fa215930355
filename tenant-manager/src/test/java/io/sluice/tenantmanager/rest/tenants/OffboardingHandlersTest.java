package io.sluice.tenantmanager.rest.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.control.command.OffboardingCommand.RetireTenant;
import io.sluice.tenantmanager.control.tenants.GraceTerms;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import org.junit.jupiter.api.Test;

class OffboardingHandlersTest {
    @Test
    void aChosenGracePeriodIsLoggedEvenIfTheNodeDoesNotKnowTheTenantYet() {
        RetireTenant wanted = new RetireTenant("acme", Offboarding.DEFAULT_KEEP_MS, null);
        assertThat(OffboardingHandlers.unchecked(wanted, true, true).terms()).isEqualTo(new GraceTerms(true, 0));
        assertThat(OffboardingHandlers.unchecked(wanted, true, false)).isEqualTo(wanted);
        assertThat(OffboardingHandlers.unchecked(wanted, false, true)).isEqualTo(wanted);
    }
}

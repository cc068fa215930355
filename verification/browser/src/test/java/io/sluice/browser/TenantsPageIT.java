package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.testkit.SluiceExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The list of tenants, and the links to them. */
@ExtendWith(SluiceExtension.class)
class TenantsPageIT {
    @RegisterExtension
    static final Browser browser = new Browser();

    @Test
    void tenantsAreSortedInPagesAndHistoryLinksOnlyThem(LocalCluster cluster) throws Exception {
        LocalNode node = cluster.node(0);
        for (int i = 1; i <= 51; i++) {
            node.admin("PUT", "/v1/tenants/zone-" + i, "{\"weight\":" + i + "}");
        }
        node.admin("POST", "/v1/operators", "{\"name\":\"zone-1\",\"role\":\"viewer\"}");
        browser.open(node.http() + "/console/#token=" + node.adminToken());
        browser.sees("Sign out");
        browser.go("tenants?find=zone-");
        browser.click("Last");
        browser.sees("51–51 of 51");
        assertThat(browser.first("tbody a").getText()).isEqualTo("zone-51");
        browser.click("Weight");
        browser.sees("1–50 of 51");
        browser.click("Next");
        browser.sees("51–51 of 51");
        assertThat(browser.first("tbody a").getText()).isEqualTo("zone-1");
        browser.go("history?find=viewer");
        // The page of tenants shows that name too.
        browser.sees("What people changed");
        browser.sees("zone-1");
        browser.seesFirst("tbody td:nth-child(2)", "–");
        browser.go("history?find=zone-51");
        browser.click("zone-51");
        browser.sees("Stored");
    }
}

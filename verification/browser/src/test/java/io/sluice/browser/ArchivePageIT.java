package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The console exports a tenant, and imports it under another name. */
@ExtendWith(SluiceExtension.class)
class ArchivePageIT {
    @RegisterExtension
    static final Browser browser = new Browser();

    @Test
    void anAdminCopiesATenant(LocalCluster cluster, Tenant shop, @TempDir Path dir) throws Exception {
        shop.createQueue("jobs/mail");
        shop.connect().publisher("jobs").publish("mail", Message.of("hello")).join();
        Path file = dir.resolve(shop.name() + ".sluice");

        browser.open(
                cluster.node(0).http() + "/console/#token=" + cluster.node(0).adminToken());
        browser.sees("Sign out");
        browser.go("tenant/" + shop.name() + "/definition");
        assertThat(browser.download("Export with messages", file)).contains("hello");
        browser.go("tenants");
        browser.first("input[name=archive]").sendKeys(file.toString());
        browser.type("as", "copy-of-shop");
        browser.click("Check and import…");
        browser.sees("It has 1 queue and 1 message");
        browser.fitsAPhone("import");
        browser.agree();

        browser.sees("1 message and no consumer");
        assertThat(browser.complaints()).isEmpty();
    }
}

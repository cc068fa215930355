package io.sluice.browser;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.testsupport.Eventually;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** A Chromium that finds things on a page by the words that a person reads there. All tests share it. */
final class Browser implements BeforeEachCallback {
    private static final File DRIVER = new File("/usr/bin/chromedriver");
    /** Chromium without its own user interface, which takes CPU time even if nothing is shown. */
    private static final File SHELL = new File("/usr/bin/chromium-headless-shell");

    private static final String AXE = axe();

    private ChromeDriver driver;
    private final Set<String> origins = new HashSet<>();

    private record Running(ChromeDriver driver) implements AutoCloseable {
        @Override
        public void close() {
            driver.quit();
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        assumeTrue(DRIVER.exists(), "needs " + DRIVER + " (Debian: chromium-driver)");
        driver = context.getRoot()
                .getStore(Namespace.GLOBAL)
                .computeIfAbsent(Running.class, key -> start(), Running.class)
                .driver();
        context.getStore(Namespace.GLOBAL).put(this, (AutoCloseable) this::reset);
    }

    private static Running start() {
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        ChromeOptions options = new ChromeOptions();
        // With browser and driver named, Selenium Manager does not run.
        options.setBinary(
                System.getProperty("sluice.test.chromium", SHELL.exists() ? SHELL.getPath() : "/usr/bin/chromium"));
        options.addArguments(
                "--headless=new",
                // Some services ignore the switches below. With this rule they find no host.
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
                "--no-proxy-server",
                "--disable-quic",
                "--disable-gpu",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-first-run",
                // Each further process loads and compiles the scripts again.
                "--disable-site-isolation-trials",
                "--renderer-process-limit=1",
                "--disable-features=BackForwardCache,SpareRendererForSitePerProcess,WebUIOmniboxPopup",
                "--disable-smooth-scrolling",
                "--window-size=1280,900");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox");
        }
        options.setCapability("goog:loggingPrefs", logs);
        ChromeDriverService service =
                new ChromeDriverService.Builder().usingDriverExecutable(DRIVER).build();
        return new Running(new ChromeDriver(service, options));
    }

    /** Leaves one empty tab, and forgets what the pages stored and logged. This is cheaper than a new browser. */
    private void reset() {
        Set<String> used = driver.getWindowHandles();
        String fresh = driver.switchTo().newWindow(WindowType.TAB).getWindowHandle();
        for (String tab : used) {
            driver.switchTo().window(tab).close();
        }
        driver.switchTo().window(fresh);
        for (String origin : origins) {
            driver.executeCdpCommand("Storage.clearDataForOrigin", Map.of("origin", origin, "storageTypes", "all"));
        }
        origins.clear();
        driver.manage().logs().get(LogType.BROWSER);
    }

    private static String axe() {
        try (InputStream script = Browser.class.getResourceAsStream("/axe.min.js")) {
            return new String(Objects.requireNonNull(script).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void open(String address) {
        origins.add(address.substring(0, address.indexOf('/', "https://".length())));
        driver.get("about:blank");
        driver.get(address);
    }

    /** Opens the address in a new tab, and returns the former tab. */
    String openTab(String address) {
        String former = driver.getWindowHandle();
        driver.switchTo().newWindow(WindowType.TAB);
        open(address);
        return former;
    }

    void toTab(String tab) {
        driver.switchTo().window(tab);
    }

    /** Goes to another page of the console, as a link would. */
    void go(String hash) {
        driver.executeScript("location.hash = arguments[0]", hash);
    }

    /** Goes to the tab that the page opened. */
    void otherTab() {
        String own = driver.getWindowHandle();
        driver.switchTo()
                .window(await(
                        "there is another tab",
                        () -> driver.getWindowHandles().stream()
                                .filter(tab -> !tab.equals(own))
                                .findFirst()
                                .orElse(null)));
    }

    /** Waits until the page shows the text. */
    void sees(String text) {
        await("the page shows \"" + text + "\"", () -> text().contains(text));
    }

    /** Returns the visible text. The driver's own method computes the style of each element in JavaScript. */
    String text() {
        return String.valueOf(driver.executeScript("return document.body.innerText"))
                .replaceAll("\\s*\\n\\s*", "\n")
                .replaceAll("[\\t\\u00a0]+", " ");
    }

    /** Clicks the button, link or label that begins with the text. */
    void click(String text) {
        By path =
                By.xpath("//*[self::button or self::a or self::summary or self::label][starts-with(normalize-space(), '"
                        + text + "')]");
        await("\"" + text + "\" can be clicked", () -> {
            WebElement found = driver.findElement(path);
            return found.isDisplayed() && found.isEnabled() && hits(found);
        });
    }

    /** The driver clicks a point, and data that loads may move the element away. Such a click is suppressed. */
    private boolean hits(WebElement element) {
        driver.executeScript("""
                const wanted = arguments[0];
                window.missed = false;
                removeEventListener("click", window.aim, true);
                window.aim = (event) => {
                  window.missed = !wanted.contains(event.target);
                  if (!window.missed) return;
                  event.preventDefault();
                  event.stopPropagation();
                };
                addEventListener("click", window.aim, { capture: true, once: true });
                """, element);
        element.click();
        return await("the page answers", () -> driver.executeScript("return window.missed ? 'miss' : 'hit'"))
                .equals("hit");
    }

    /** Clicks the button that saves this file, and returns the file's text. */
    String download(String button, Path file) throws IOException {
        driver.executeCdpCommand(
                "Browser.setDownloadBehavior",
                Map.of("behavior", "allow", "downloadPath", String.valueOf(file.getParent())));
        click(button);
        await(file + " is saved", () -> file.toFile().length() > 0);
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    /** Answers a question with its red button. */
    void agree() {
        await("the answer can be given", () -> first("dialog .danger").isEnabled());
        first("dialog .danger").click();
    }

    /** Types into the field of that name, in place of what it holds. */
    void type(String field, String text) {
        By name = By.cssSelector("main [name='" + field + "']");
        await("there is a field " + field, () -> {
            driver.findElement(name).sendKeys(Keys.chord(Keys.CONTROL, "a"), text);
            return true;
        });
    }

    /** Types into a field that loses the focus before the page has reacted, while the page is drawn again. */
    void typeAndLeave(String field, String text) {
        driver.executeAsyncScript("""
                const [field, text, done] = arguments;
                const draw = async () => {
                  dispatchEvent(new HashChangeEvent("hashchange", { oldURL: location.href, newURL: location.href }));
                  await new Promise(requestAnimationFrame);
                };
                field.focus();
                field.value = text;
                field.dispatchEvent(new Event("input"));
                draw().then(() => field.blur()).then(draw).then(done);
                """, first("main [name='" + field + "']"), text);
    }

    void enter() {
        driver.switchTo().activeElement().sendKeys(Keys.ENTER);
    }

    WebElement first(String selector) {
        return await("there is " + selector, () -> driver.findElement(By.cssSelector(selector)));
    }

    /** As somebody sees it whose system is set to dark colours, or to light ones. */
    void colours(String scheme) {
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** As somebody sees it whose system has this time zone. It lasts until the tab is closed. */
    void zone(String id) {
        driver.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", id));
    }

    /** What keeps people with a disability from using the page, by the rules of WCAG 2.2 AA that axe can check. */
    List<String> barriers() {
        if (Boolean.TRUE.equals(driver.executeScript("return !window.axe"))) {
            driver.executeScript(AXE);
        }
        Object found = driver.executeAsyncScript("""
                const done = arguments[arguments.length - 1];
                const rules = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
                axe.run(document, { runOnly: rules, resultTypes: ["violations"] }).then(
                  ({ violations }) => done(violations.flatMap(({ id, nodes }) =>
                    nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`))),
                  (failure) => done([String(failure)]));
                """);
        return ((List<?>) found).stream().map(String::valueOf).toList();
    }

    /** The texts of the buttons below the header, also of those in closed forms. */
    List<String> buttons() {
        return ((List<?>) driver.executeScript("return [...document.querySelectorAll('main button, main .button')]"
                        + ".map(one => one.textContent.trim())"))
                .stream().map(String::valueOf).toList();
    }

    /** Fails if the page is wider than a phone. {@code -Dsluice.test.screenshots=DIR} saves it in two widths. */
    void fitsAPhone(String name) throws IOException {
        String folder = System.getProperty("sluice.test.screenshots");
        for (int width : folder == null ? List.of(390) : List.of(1_100, 390)) {
            driver.executeCdpCommand(
                    "Emulation.setDeviceMetricsOverride",
                    Map.of("width", width, "height", 2_200, "deviceScaleFactor", 1, "mobile", false));
            await(
                    name + " fits into " + width + " px",
                    () -> driver.executeScript("return document.documentElement.scrollWidth <= innerWidth"));
            if (folder != null) {
                Files.write(Path.of(folder, name + "-" + width + ".png"), driver.getScreenshotAs(OutputType.BYTES));
            }
        }
        driver.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
        // The page learns of it later, and hides some columns until then.
        await(name + " is wide again", () -> driver.executeScript("return innerWidth > 390"));
    }

    /** Presses keys, wherever the focus is. */
    void press(CharSequence... keys) {
        // Not to an element: the page may replace the one in focus meanwhile.
        new Actions(driver).sendKeys(keys).perform();
    }

    /** Moves the pointer onto the first element that matches. */
    void point(String selector) {
        new Actions(driver).moveToElement(first(selector)).perform();
    }

    /** Returns the texts of all elements that match, at one moment. */
    List<String> texts(String selector) {
        String script = "return [...document.querySelectorAll(arguments[0])].map(one => one.innerText.trim())";
        return ((List<?>) driver.executeScript(script, selector))
                .stream().map(String::valueOf).toList();
    }

    /** Waits until the first elements that match have these texts. */
    void seesFirst(String selector, String... texts) {
        await(
                selector + " begin with " + List.of(texts),
                () -> texts(selector).stream().limit(texts.length).toList().equals(List.of(texts)));
    }

    /** Sets the clock of the open page ahead. */
    void advanceClock(Duration by) {
        driver.executeScript("const now = Date.now, ms = arguments[0]; Date.now = () => now() + ms", by.toMillis());
    }

    /** The next request with this method takes effect, but the page gets no response. Dry runs do not count. */
    void loseNextResponse(String method) {
        driver.executeScript("""
            const real = fetch, method = arguments[0];
            window.fetch = async (url, options) => {
              const response = await real(url, options);
              if (options?.method !== method || `${url}`.includes("dryRun")) return response;
              window.fetch = real;
              throw new TypeError("lost");
            };
            """, method);
    }

    String address() {
        return String.valueOf(driver.getCurrentUrl());
    }

    /** The text of what has the focus. */
    String focused() {
        return driver.switchTo().activeElement().getText();
    }

    /** What the browser complained about: scripts that failed, and what the page's security policy forbids. */
    List<String> complaints() {
        return StreamSupport.stream(driver.manage().logs().get(LogType.BROWSER).spliterator(), false)
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    /** Runs a script in the page, and returns its result. It waits for a promise. */
    String evaluate(String script, Object... arguments) {
        return String.valueOf(driver.executeScript(script, arguments));
    }

    /** Returns the first result that is neither null nor false. */
    private <T> T await(String what, Callable<T> question) {
        try {
            // While a page is replaced, the driver reports stale elements also as unknown errors.
            return Eventually.gets(question);
        } catch (AssertionError late) {
            throw new AssertionError("still waiting until " + what + "; the page shows:\n" + text(), late);
        }
    }
}

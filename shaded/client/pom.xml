<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.sluice</groupId>
    <artifactId>sluice-parent</artifactId>
    <version>0.7.0</version>
    <relativePath>../../parent/pom.xml</relativePath>
  </parent>

  <artifactId>sluice-client-shaded</artifactId>
  <name>Sluice shaded client</name>
  <description>The Java client with its own, relocated copies of Vert.x, Netty, Jackson and LZ4.</description>

  <properties>
    <maven.compiler.release>${library.release}</maven.compiler.release>
    <shaded.prefix>io.sluice.shaded</shaded.prefix>
  </properties>

  <dependencies>
    <!-- It is inside this jar with its libraries. As an optional one, it does not reach the application again. -->
    <dependency>
      <groupId>io.sluice</groupId>
      <artifactId>sluice-client</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Not relocated, so that the client writes to the application's log. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- The shaded jar of the last build would else be the input of this one, and its classes would win. -->
          <forceCreation>${shaded.rebuild}</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>${shaded.phase}</phase>
            <goals>
              <goal>shade</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <createDependencyReducedPom>false</createDependencyReducedPom>
          <artifactSet>
            <excludes>
              <exclude>org.slf4j:*</exclude>
              <exclude>org.jspecify:*</exclude>
            </excludes>
          </artifactSet>
          <!-- These also rename the strings that begin with a package, such as Netty's system properties. -->
          <relocations>
            <relocation>
              <pattern>io.vertx</pattern>
              <shadedPattern>${shaded.prefix}.io.vertx</shadedPattern>
            </relocation>
            <!-- Only with a plain prefix does Netty tell its native libraries from those of the application. -->
            <relocation>
              <pattern>io.netty</pattern>
              <shadedPattern>${shaded.prefix}.io.netty</shadedPattern>
            </relocation>
            <relocation>
              <pattern>com.fasterxml.jackson</pattern>
              <shadedPattern>${shaded.prefix}.com.fasterxml.jackson</shadedPattern>
            </relocation>
            <relocation>
              <pattern>net.jpountz</pattern>
              <shadedPattern>${shaded.prefix}.net.jpountz</shadedPattern>
            </relocation>
            <!-- The system properties of Vert.x. Quarkus names a logger there that only fits its own Vert.x. -->
            <relocation>
              <rawString>true</rawString>
              <pattern>^vertx(\.(?!io$)|-default-jul-logging)</pattern>
              <shadedPattern>${shaded.prefix}.vertx$1</shadedPattern>
            </relocation>
            <!-- The file from which Vert.x reads its version. -->
            <relocation>
              <rawString>true</rawString>
              <pattern>^META-INF/vertx/</pattern>
              <shadedPattern>io/sluice/shaded/io/vertx/</shadedPattern>
            </relocation>
          </relocations>
          <filters>
            <filter>
              <artifact>*:*</artifact>
              <excludes>
                <!-- They describe the original jars and name the original classes. -->
                <exclude>module-info.class</exclude>
                <exclude>META-INF/MANIFEST.MF</exclude>
                <exclude>META-INF/INDEX.LIST</exclude>
                <exclude>META-INF/io.netty.versions.properties</exclude>
                <exclude>META-INF/native-image/**</exclude>
                <!-- Variants for newer JDKs, for virtual threads and Jackson 3. The client uses neither. -->
                <exclude>META-INF/versions/**</exclude>
                <!-- Native code binds to the original class names. The client uses LZ4 in Java. -->
                <exclude>net/jpountz/util/*/*/liblz4-java.*</exclude>
              </excludes>
            </filter>
            <filter>
              <!-- The API for verticles. It would take only the relocated Vert.x, which is no API. -->
              <artifact>io.sluice:sluice-client</artifact>
              <excludes>
                <exclude>io/sluice/client/Vertx*</exclude>
                <exclude>io/sluice/client/Address*</exclude>
                <exclude>io/sluice/client/DurableAddress*</exclude>
                <exclude>io/sluice/client/QueueToAddress*</exclude>
                <exclude>io/sluice/client/DeliveryFlow*</exclude>
                <exclude>io/sluice/client/ConcurrentWork*</exclude>
                <exclude>io/sluice/client/SettlingPipe*</exclude>
              </excludes>
            </filter>
          </filters>
          <transformers>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
            <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
              <manifestEntries>
                <Automatic-Module-Name>io.sluice.client</Automatic-Module-Name>
              </manifestEntries>
            </transformer>
          </transformers>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The sources and the Javadoc of the API that this jar has. -->
      <id>publish</id>
      <properties>
        <shaded.sources>${project.build.directory}/sources</shaded.sources>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>copy-resources</goal>
                </goals>
                <configuration>
                  <outputDirectory>${shaded.sources}</outputDirectory>
                  <resources>
                    <resource>
                      <directory>../../client/src/main/java</directory>
                      <excludes>
                        <exclude>**/Vertx*</exclude>
                        <exclude>**/Address*</exclude>
                        <exclude>**/DurableAddress*</exclude>
                        <exclude>**/QueueToAddress*</exclude>
                        <exclude>**/DeliveryFlow*</exclude>
                        <exclude>**/ConcurrentWork*</exclude>
                        <exclude>**/SettlingPipe*</exclude>
                      </excludes>
                    </resource>
                    <resource>
                      <directory>../../protocol/src/main/java</directory>
                    </resource>
                    <resource>
                      <directory>../../internal/local/src/main/java</directory>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <configuration>
              <skipSource>true</skipSource>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classesDirectory>${shaded.sources}</classesDirectory>
                  <classifier>sources</classifier>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourcepath>${shaded.sources}</sourcepath>
              <excludePackageNames>io.sluice.protocol.frame</excludePackageNames>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

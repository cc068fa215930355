<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.sluice</groupId>
    <artifactId>sluice-parent</artifactId>
    <version>0.7.0</version>
    <relativePath>parent/pom.xml</relativePath>
  </parent>

  <artifactId>sluice</artifactId>
  <packaging>pom</packaging>
  <name>Sluice</name>
  <description>One shared message-queue service for many tenants.</description>

  <modules>
    <!-- The design. Each of these five has a README. -->
    <module>gateway</module>
    <module>tenant-manager</module>
    <module>queue-groups</module>
    <module>metrics</module>
    <module>config</module>

    <!-- The rest of a node. -->
    <module>log</module>
    <module>protocol</module>
    <module>internal/vertx-access</module>
    <module>internal/archive</module>
    <module>console</module>
    <module>adapters/sqs</module>
    <module>adapters/amqp091</module>
    <module>adapters/mqtt</module>
    <module>adapters/eventbus</module>
    <module>adapters/kafka</module>
    <module>adapters/rocketmq</module>
    <module>adapters/pulsar</module>
    <module>adapters/amqp</module>
    <module>adapters/format0</module>
    <module>app</module>

    <!-- Clients, tools and connectors. -->
    <module>client</module>
    <module>internal/local</module>
    <module>cli</module>
    <module>testkit/junit</module>
    <module>connectors/connect</module>
    <module>connectors/jet</module>
    <module>connectors/spring</module>
    <module>shaded/client</module>
    <module>shaded/spring</module>
    <module>shaded/testkit</module>

    <!-- The build and its tests. verification/protocols takes longest, so it is the first that starts nodes. -->
    <module>bom</module>
    <module>parent</module>
    <module>verification/support</module>
    <module>verification/nodes</module>
    <module>verification/benchmark</module>
    <module>verification/simulation</module>
    <module>verification/protocols</module>
    <module>verification/sqs</module>
    <module>verification/rocketmq</module>
    <module>verification/pulsar</module>
    <module>verification/mixed</module>
    <module>build/architecture</module>
    <module>verification/browser</module>
    <module>verification/system-tests</module>
    <module>build/reports</module>
  </modules>

  <properties>
    <internal>true</internal>
    <engines.phase>validate</engines.phase>
  </properties>

  <!-- These profiles also build the examples. The parent has the rest of each profile. -->
  <profiles>
    <profile>
      <id>all</id>
      <modules>
        <module>testkit/example</module>
        <module>testkit/vertx-example</module>
        <module>connectors/spring-example</module>
      </modules>
    </profile>
    <profile>
      <id>integration</id>
      <modules>
        <module>testkit/example</module>
        <module>testkit/vertx-example</module>
        <module>connectors/spring-example</module>
      </modules>
    </profile>
  </profiles>
</project>

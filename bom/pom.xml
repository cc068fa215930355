<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.sluice</groupId>
  <artifactId>sluice-bom</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>Sluice BOM</name>
  <description>
    The versions that a project with the Java client needs. The build has this as its own parent, so that it uses the
    same.
  </description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <properties>
    <vertx.version>5.2.5</vertx.version>
    <netty.version>4.2.22.Final</netty.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Vert.x was built with another release of Netty than ours; a mixture of two fails at run time. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-core</artifactId>
        <version>${vertx.version}</version>
        <exclusions>
          <!-- Vert.x adds Jackson 3 when Maven runs on Java 21 or newer. Jackson 2 is enough. -->
          <exclusion>
            <groupId>tools.jackson.core</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-vertx-access</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-local</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-jet</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- A project that needs these keeps its own Netty and Vert.x only if it imports their BOM first. -->
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-client-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-testkit-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-spring-boot-starter-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>

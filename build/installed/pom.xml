<?xml version="1.0" encoding="UTF-8"?>
<!-- A project that takes Sluice as the manual says. run.sh lets it write its class path. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example</groupId>
  <artifactId>worker</artifactId>
  <version>1.0</version>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.sluice</groupId>
        <artifactId>sluice-bom</artifactId>
        <version>${sluice.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <profiles>
    <profile>
      <id>java</id>
      <dependencies>
        <dependency>
          <groupId>io.sluice</groupId>
          <artifactId>sluice-client</artifactId>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>spring</id>
      <dependencies>
        <dependency>
          <groupId>io.sluice</groupId>
          <artifactId>sluice-spring-boot-starter</artifactId>
        </dependency>
        <dependency>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-starter</artifactId>
          <version>${spring-boot.version}</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- With the profile spring, all that the first samples of the manual import. -->
      <id>manual</id>
      <dependencies>
        <dependency>
          <groupId>io.sluice</groupId>
          <artifactId>sluice-testkit</artifactId>
        </dependency>
        <dependency>
          <groupId>org.junit.jupiter</groupId>
          <artifactId>junit-jupiter-api</artifactId>
          <version>${junit.version}</version>
        </dependency>
        <dependency>
          <groupId>io.sluice</groupId>
          <artifactId>sluice-jet</artifactId>
        </dependency>
        <dependency>
          <groupId>com.hazelcast</groupId>
          <artifactId>hazelcast</artifactId>
          <version>${hazelcast.version}</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>

  <build>
    <defaultGoal>org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath</defaultGoal>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<!-- The settings of a company with its own repository. run.sh fills in the address. -->
<settings xmlns="http://maven.apache.org/SETTINGS/1.2.0">
  <profiles>
    <profile>
      <id>company</id>
      <repositories>
        <repository>
          <id>company</id>
          <url>URL</url>
          <releases>
            <checksumPolicy>fail</checksumPolicy>
          </releases>
        </repository>
      </repositories>
    </profile>
  </profiles>
  <activeProfiles>
    <activeProfile>company</activeProfile>
  </activeProfiles>
</settings>

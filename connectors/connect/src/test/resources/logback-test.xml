<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <include resource="connect-logback.xml"/>
</configuration>

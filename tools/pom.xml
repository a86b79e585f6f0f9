<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.6.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>tools</artifactId>
  <description>The command line</description>
  <properties>
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>record</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>world</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>auth</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>log</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>link</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>quorum</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>metadata</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>coordinator</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>security</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>http</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>process</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>objects</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-core</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>connect-shared</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>host</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-registry</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>application</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>admin</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>tables-catalog</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>copy</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.github.java-diff-utils</groupId><artifactId>java-diff-utils</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline-terminal</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline-terminal-ffm</artifactId></dependency>
    <!-- For the console, whose jar the launcher adds to target/dist without its dependencies. -->
    <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sim-ports</artifactId><scope>test</scope></dependency>
  </dependencies>

  <!-- target/dist is the launcher's class path. -->
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/dist</outputDirectory>
          <archive>
            <manifest><mainClass>barnabas.tools.Main</mainClass></manifest>
            <manifestEntries><Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access></manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>

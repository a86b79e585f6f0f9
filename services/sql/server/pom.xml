<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>sql-server</artifactId>
  <description>The process that serves SQL over ksqlDB's REST API and PostgreSQL's protocol</description>

  <dependencyManagement>
    <dependencies>
      <!-- For Connect's data API. With the worker's version, a package has the jar only once. -->
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${connect.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sql-core</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>process</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>http</artifactId></dependency>
    <dependency><groupId>com.ververica</groupId><artifactId>frocksdbjni</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty.http2</groupId><artifactId>jetty-http2-server</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-alpn-java-server</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-registry</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>

  <!-- target/dist is the class path of this process. -->
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><outputDirectory>${project.build.directory}/dist</outputDirectory></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <configuration><prependGroupId>true</prependGroupId></configuration>
      </plugin>
    </plugins>
  </build>
</project>

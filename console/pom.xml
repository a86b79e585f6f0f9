<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.3.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>console</artifactId>
  <description>The web console, its JSON API, and the demo</description>

  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>tools</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-registry</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
  </dependencies>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.barnabas</groupId>
  <artifactId>testkit-schemas</artifactId>
  <version>${project.version}</version>
  <name>Barnabas: schema registry for the testkit</name>
  <description>The schema registry of a broker inside a unit test</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <dependencies>
    <dependency>
      <groupId>dev.barnabas</groupId>
      <artifactId>testkit</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>

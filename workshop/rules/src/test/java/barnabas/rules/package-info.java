/// The tests of the repository's own rules: which room may know which, what core modules may not
/// touch, how long files and methods may grow, and that the documentation's links work.
package barnabas.rules;

import { evaluates, refuses } from './support.ts';

describe('tests of templates, with arguments', () => {
  evaluates([
    ['db is sequence', true],
    ['port is iterable', false],
    ['1.0 is float', true],
    ['on is integer', false],
    ['1 is sameas true', false],
    ['"a" is sameas "a"', true],
    ['"Web" is match("web", ignorecase=true)', true],
    ['"a\\nb" is search("^b", multiline=true)', false],
    ['"1.2.0" is version("1.2", "gt")', true],
    ['"1.2" is version("1.2.0", "<")', true],
    ['"1.a" is version("1.b", "lt")', true],
    ['"1.b" is version("1.a", "<>")', true],
    ['"" is lower', false],
    ['[] is all', true],
    ['name is not in words', true],
    ['name is none or port == 80', true],
    ['port is gt [1][0]', true],
  ]);

  refuses([
    ['nope is iterable', /^"nope" is not defined/],
    ['"1.a" is version("1.2", "<")', /can't compare the versions: "a" and "2" are at the same position/],
    ['"1" is version("2", "=>")', /"version" has no operator "=>"\n.*\nuse one of ==, !=, <, <=, >, >=/],
  ]);
});

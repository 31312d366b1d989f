import { evaluates, refuses } from '../support.ts';

describe('filters for texts', () => {
  evaluates([
    ['["a", "", "c"] | join("\\n") | length', 6],
    ['none_value | quote', "''"],
    ['"" | quote', "''"],
    ['"/etc" | path_join', '/etc'],
    ['["/etc/", "a"] | path_join', '/etc/a'],
    ['["/etc", "/a", "b"] | path_join', '/a/b'],
    ['{"a": "b c", "d": "e/f"} | urlencode', 'a=b+c&d=e%2Ff'],
    ['[["a", 1], ["b", "x y"]] | urlencode', 'a=1&b=x+y'],
    [`"a/it's" | urlencode`, 'a/it%27s'],
    ['"   " | trim', ''],
    ['"  a  b c" | split(none, 1)', ['a', 'b c']],
    ['"a,b,c" | split(",", 1)', ['a', 'b,c']],
    [String.raw`"ab" | regex_search("(a)(x)?", "\1", "\2")`, ['a', null]],
    [String.raw`"ab" | regex_search("(?P<x>a)", "\g<x>")`, ['a']],
    [
      '"ab" | regex_findall("(a)|(b)")',
      [
        ['a', ''],
        ['', 'b'],
      ],
    ],
    [String.raw`"ab" | regex_replace("(a)(x)?", "[\2\1]")`, '[a]b'],
    [String.raw`"ab" | regex_replace("(?P<n>a)(?P<m>x)?", "\g<m>-\g<n>\n")`, '-a\nb'],
    ['"a-b.c" | regex_escape', String.raw`a\-b\.c`],
    ['"a" | dirname', ''],
    ['"/" | dirname', '/'],
    ['".bashrc" | splitext', ['.bashrc', '']],
    ['"a\n\nB" | indent("> ")', 'a\n\n> B'],
    ['"a\n\nB" | indent(2, false, true)', 'a\n  \n  B'],
    ['"" | wordcount', 0],
    ['"a\nB" | regex_findall("^b$", true, true)', ['B']],
    ['"a" | comment("plain", prefix="\n")', '\n# a\n#'],
  ]);

  refuses([
    ['"ab" | regex_search("a", "x")', /"x" is not a group\n.*\nwrite \\1 or \\g<name>/],
    ['"a" | b64encode("nope")', /unknown encoding "nope"/],
    ['"a" | regex_escape("perl")', /"regex_escape" has no type "perl"\n.*\nuse python or posix_basic/],
    ['"a" | comment("sql")', /"comment" has no style "sql"\n.*\nuse plain, erlang, c, cblock, xml/],
    ['"abcdefghijkl" | truncate(2, leeway=0)', /"truncate" needs a length of at least 3/],
    ['"http://a/b" | urlsplit("host")', /a URL has no part "host"\n.*\nuse one of fragment, hostname/],
    ['"a" | to_uuid("abc")', /"abc" is not a UUID/],
  ]);
});

/** The variables of a role, and the files that its templates use. */
export const FILES: Readonly<Record<string, string>> = {
  'defaults/main.yml': `name: web
nothing:
tls: no
version: 2.0
list: [b, a, c]
ports: { 443: https, 80: http }
users: [{ name: ann, team: x }, { name: bob, team: w }, { name: al, team: x }]
tree: [{ id: 1, sub: [{ id: 2, sub: [] }] }, { id: 3, sub: [] }]
prose: "A well-known line--with dashes, and an extra-ordinarilylongword.\\n\\n  Second one"
`,
  'templates/part': '  {% if true %}\n{{ name | d("-") }}{{ x | d }}\n  {% endif %}\nend\n',
  'templates/macros':
    '{% set port = 80 %}{% macro hi(x) %}{{ x }} {{ name | d("-") }} {{ port }}{% endmacro %}\n',
  'templates/base':
    'top {{ x | d }}\n{% block a %}A{% block b %}B{% endblock b %}{% endblock %}\n{{ self.b() }}\n',
  'templates/middle': '{% extends "base" %}{% block b %}m{{ super() }}{% endblock %}\n',
};

const EXPRESSIONS = String.raw`'a\tb\101\\1' | regex_replace('(b)', '\\1\\1')
'{} {:>5} {:*^7.2} {x!r} {{}}'.format(1, 2, name, x='a')
'{0:05d} {0:+,} {0:#x} {0:X} {1:.2f} {1:6} {1:.0%} {2[0][name]} {0:{3}} {4:04}'.format(1234, 0.125, users, 6, -3)
'%s %s' | format(version, 0.00001) ~ '%(a)s' | format(a=1) ~ '%s' % version
['a.b.c'.rsplit('.', 1), ' a b '.rsplit(), 'a\r\n\nb'.splitlines(), 'a\nb'.splitlines(true), ''.splitlines()]
('a=b=c'.partition('=') + 'a=b=c'.rpartition('=') + 'a'.rpartition('=')) | list
[name.ljust(5), name.rjust(5, '.'), name.center(6, '-'), 'a_b c'.title(), name.removeprefix('x'), name.removesuffix('eb')]
[name.rfind('e'), name.index('b'), name.find('w', -1), name.isalpha(), 'a1'.islower(), '1'.isupper(), ' '.isspace()]
prose | wordwrap(12) ~ prose | wordwrap(9, false, '|') ~ prose | wordwrap(10, break_on_hyphens=false)
[range(7) | slice(3) | list, list | slice(2, 0) | list]
users | sort(attribute='team,name') | map(attribute='name') | map('ansible.builtin.quote') | join
'<a href="x">&' | e ~ name | safe ~ {'b': '<', 'a': 1} | tojson ~ list | tojson(1)
ports ~ ports | to_json(separators=(',', ':')) ~ ports | to_nice_json ~ ports | to_nice_yaml(explicit_start=true)
ports | combine({22: 'ssh'}) | dict2items ~ ports | list ~ ports | dictsort | map('first') | sum
[1, 1.0, 'a', true, none, [], {}] | map('type_debug') | list
'/a/b' | relpath('/a/c')
dict(ports.copy(), **{'a': range(*[1, 3]) | list})
lookup('file', 'none', errors='ignore') is none
lookup('template', 'part', template_vars={'x': 1})
'{"b": 1.0, "2": 1, "1": [2.5]}' | from_json
'443: a\n80: b' | from_yaml
[2.675 | round(2), 2 ** 40, 7 // 2, 1e3]`;

export const TEMPLATES: readonly string[] = [
  ...EXPRESSIONS.split('\n').map((each) => `= {{ ${each} }}\n`),
  '{{ ansible_managed | comment }}\r\n{{ tls }} {{ nothing }} {{ version }}\n\n',
  'listen{{ " ssl" if tls }}{{ ("a" if tls) ~ "b" }}{{ ("a" if tls) | d("c") }}{% if tls: %}{% else: %}d{% endif %}\n',
  '#jinja2: lstrip_blocks: True\n  {# c #}\n  {%+ if 1 +%}\n  {{ 1 }} {% endif %}\n  {% include "part" %}\n',
  '#jinja2:trim_blocks:False\n{% if 1 %}\na\n{% endif %}\nb',
  '#jinja2:variable_start_string:"[[", variable_end_string:"]]"\n{{ a }} [[ list[0]]]\n',
  '#jinja2:newline_sequence:"\\r\\n"\na\n{{ name }}\n',
  'a\n{% raw %}\n{{ x }}\n{% endraw %}\nb {#- c -#} d\n',
  '{% macro m(a, b=a ~ "!", c=none) %}\n{{ a | d }}{{ b }}{{ c }}{{ name }}\n{% endmacro %}\n{{ m(1) }}{{ m(b=2) | indent(2, true) }}',
  '{% macro m(a) %}{{ varargs | list }} {{ kwargs }}{% endmacro %}= {{ m(1, 2, x=3) }}',
  '{% macro m(n) %}{{ n }},{{ m(n - 1) if n }}{% endmacro %}= {{ m(3) }}',
  '{% macro m() %}<{{ caller(1) }}>{% endmacro %}{% call(x) m() %}{{ x }}{{ name }}{% endcall %}',
  '{% for x in list %}{% include ["none", "part"] %}{% endfor %}{% include "none" ignore missing %}',
  '{% import "macros" as m %}{% from "macros" import hi as h, port with context %}{{ m.hi(m.port) }} {{ h(port) }}',
  'before\n{% extends "middle" %}{% set x = "x" %}lost{% block b %}c{{ x }}{{ super() }}{% endblock %}\n',
  '{% for x in list %}{% block a scoped %}{{ x }}{% endblock %}{% block b %}{{ x | d(0) }}{% endblock %}{% endfor %}',
  '{% set x | upper %}a {{ name }}{% endset %}{% filter lower | center(9) %}{{ x }}{% endfilter %}{% with x = 1, y = x %}{{ x }}{{ y }}{% endwith %}{{ x }}',
  '{% set ns = namespace(n=0) %}{% for x in list if ns.n < 2 %}{% set ns.n = ns.n + 1 %}{{ x }}{% endfor %}{{ ns.n }}',
  '{% for n in tree recursive %}({{ n.id }}:{{ loop.depth }}{{ loop(n.sub) }}){% endfor %}',
  '{% for x in 1, 1, 2 %}{{ loop.cycle("a", "b") }}{{ loop.changed(x) }}{{ loop.revindex }}{% endfor %}',
  '{% for g in users | groupby("team") %}{{ g.grouper }}{{ g.list | length }}{% endfor %}{% for a, (b, c) in [[1, [2, 3]]] %}{{ c }}{% endfor %}',
  '{% set j = joiner() %}{% set c = cycler(1, 2) %}{% for x in list %}{{ j() }}{{ c.next() }}{% endfor %}{{ c.reset() }}{{ c.current }}',
  '{% set l = list | list %}{{ l.append("z") }}{{ l.extend("xy") }}{{ l.insert(0, "q") }}{{ l.remove("a") }}{{ l.pop() }}{{ l.sort(reverse=true) }}{{ l }}{{ l.reverse() }}{{ l.copy() }}{{ l.clear() }}{{ list }}',
  '{{ ports.update({1: 2}, a=3) }}{{ ports.pop(80) }}{{ ports.pop("x", 0) }}{{ ports.setdefault("l", []).append(1) }}{{ ports }}',
];

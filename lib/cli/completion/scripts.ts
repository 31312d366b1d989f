// The scripts only pass the command line to `ts-play complete`: new options need no new script.

const BASH = `# Completion of ts-play for bash.
_ts_play() {
  local program=\${COMP_WORDS[0]} line=\${COMP_LINE:0:COMP_POINT} word before= value _
  type -P -- "$program" >/dev/null || program=node_modules/.bin/ts-play
  word=\${line##*[[:space:]]}
  # Bash replaces only what follows the last ":" or "=", except in quotes.
  [[ $word == [\\'\\"]* || $word != *[:=]* ]] || before=\${word%"\${word##*[:=]}"}
  COMPREPLY=()
  while IFS=$'\\t' read -r value _; do
    value=\${value#"$before"}
    [[ $word == [\\'\\"]* || $value != *[[:space:]\\&]* ]] || printf -v value %q "$value"
    COMPREPLY+=("$value")
  done < <("$program" complete "$line" 2>/dev/null)
  # The word continues after these characters.
  [[ \${#COMPREPLY[@]} -ne 1 || \${COMPREPLY[0]} != *[/=] ]] || compopt -o nospace
}
complete -F _ts_play ts-play
`;

const ZSH = `#compdef ts-play
# Completion of ts-play for zsh.
_ts_play() {
  local program=$words[1] value text
  local -a whole wholeTexts open openTexts
  (( $+commands[$program] )) || [[ -x $program ]] || program=node_modules/.bin/ts-play
  while IFS=$'\\t' read -r value text; do
    text="$value\${text:+  -- $text}"
    # The word continues after these characters.
    if [[ $value == *[/=] ]]; then
      open+=("$value") openTexts+=("$text")
    else
      whole+=("$value") wholeTexts+=("$text")
    fi
  done < <("$program" complete "\${(j: :)words[1,CURRENT-1]} $PREFIX" 2>/dev/null)
  (( $#open )) && compadd -S '' -l -d openTexts -a open
  (( $#whole )) && compadd -l -d wholeTexts -a whole
}
if [[ $funcstack[1] == _ts_play ]]; then _ts_play "$@"; else compdef _ts_play ts-play; fi
`;

const FISH = /* verbatim */ `# Completion of ts-play for fish.
function __ts_play_complete
    set -l program (commandline -opc)[1]
    type -q -- $program; or set program node_modules/.bin/ts-play
    $program complete (commandline -cp | string collect) 2>/dev/null
end
complete -c ts-play -f -a '(__ts_play_complete)'
`;

/** The completion script of each shell. */
export const SCRIPTS = { bash: BASH, zsh: ZSH, fish: FISH } as const;

export type Shell = keyof typeof SCRIPTS;

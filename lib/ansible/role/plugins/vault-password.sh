#!/bin/sh
# Gives Ansible the next vault password. ts-play writes them to Ansible's stdin, one in a line, with octal escapes.
IFS= read -r line && printf '%b\n' "$line"

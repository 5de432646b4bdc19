#!/usr/bin/env node
require('../command.js').run('dyna')

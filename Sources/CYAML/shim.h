// Exposes libyaml to Swift. This file must contain no logic.
#ifndef CREDENCE_CYAML_SHIM_H
#define CREDENCE_CYAML_SHIM_H

#include <yaml.h>

#endif

// libyaml for Swift. No decisions here.
#ifndef CREDENCE_CYAML_SHIM_H
#define CREDENCE_CYAML_SHIM_H

#include <yaml.h>

#endif

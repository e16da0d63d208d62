internal import CYAML

extension YAML {
    package static var libraryVersion: String { unsafe String(cString: yaml_get_version_string()) }
}

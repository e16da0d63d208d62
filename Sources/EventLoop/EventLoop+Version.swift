internal import CUV

extension EventLoop {
    package static var libraryVersion: String { unsafe String(cString: uv_version_string()) }
}

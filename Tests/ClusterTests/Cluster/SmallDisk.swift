/// A small file system that a test can fill completely. It is either a tmpfs or an image file. The image file is also
/// kept in memory, because syncing 512 MiB to the real disk stalls the leaders of other tests' clusters until they step
/// down.
struct SmallDisk: Sendable {
    enum Kind: String, Sendable, CaseIterable { case memory, ext4, ext4WithReservedBlocks, btrfs }

    let path: String

    init(at path: String, _ kind: Kind = .memory) async throws {
        self.path = path
        try Files.makeDirectory(path)
        let command =
            switch kind {
            case .memory: "mount -t tmpfs -o size=4m,mode=0700 tmpfs \"$0\""
            case .ext4:
                "truncate -s 24M \"$1\" && mkfs.ext4 -q -m 0 \"$1\" && mount -o loop \"$1\" \"$0\" && rm -r \"$0/lost+found\""
            // Members in tests run as root, so the blocks are reserved for another user.
            case .ext4WithReservedBlocks:
                "truncate -s 24M \"$1\" && mkfs.ext4 -q -m 25 \"$1\" && mount -o loop,resuid=65534,resgid=65534 \"$1\" \"$0\" && rm -r \"$0/lost+found\""
            // Compression is enabled, as it is on many installations.
            case .btrfs:
                "truncate -s 512M \"$1\" && mkfs.btrfs -q --mixed \"$1\" && mount -o loop,compress-force=zstd \"$1\" \"$0\""
            }
        try await mount(by: command)
    }

    /// - Parameter command: Mounts at `$0`, and may create the image file `$1`. The loop device keeps that file alive
    ///   while it is mounted.
    private func mount(by command: String) async throws {
        let script = """
            mkdir "${1%/*}" && mount -t tmpfs -o size=600m tmpfs "${1%/*}" && \(command)
            status=$?
            umount --lazy "${1%/*}"
            rmdir "${1%/*}"
            exit $status
            """
        let mounted = try await Command.run("sh", ["-c", script, path, path + ".memory/image"])
        guard mounted.exitCode == 0 else { throw TestFailure("no small disk: \(mounted.transcript)") }
    }

    /// Replaces the file system with a copy of its block device, which discards writes that the kernel has not flushed.
    func cutPower() async throws {
        let copy = #"dd if="$(findmnt --noheadings --output SOURCE "$0")" of="$1" bs=64M iflag=direct status=none"#
        try await mount(by: copy + #" && umount --lazy "$0" && mount -o loop "$1" "$0""#)
    }

    static var canMount: Bool { get async { await canMount(.memory) } }

    static func canMount(_ kind: Kind) async -> Bool {
        let path = "/tmp/credence-test-disk-\(UInt32.random(in: .min ... .max))"
        defer { try? Files.remove(path) }
        guard let disk = try? await SmallDisk(at: path, kind) else { return false }
        return (try? await disk.unmount()) != nil
    }

    /// Writes incompressible data in progressively smaller blocks until the disk is full.
    func fill() async throws {
        let filling = """
            dd if=/dev/urandom of="$0/filler.most" bs=1M conv=fsync status=none
            for size in 1048576 65536 4096; do
                while dd if=/dev/urandom of="$0/filler.$size" bs=$size count=1 oflag=append conv=notrunc,fsync status=none; do :; done
            done
            """
        _ = try await Command.run("sh", ["-c", filling, path])
    }

    /// Fills the disk as the user who may use its reserved blocks.
    func fillReservedBlocks() async throws {
        let filling = "for size in 1M 64K 1K; do dd if=/dev/zero bs=$size conv=fsync status=none; done"
        let script =
            #"sync -f "$0"; setpriv --reuid=65534 --regid=65534 --clear-groups sh -c "$1" >"$0/filler.reserved""#
        _ = try await Command.run("sh", ["-c", script, path, filling])
    }

    /// Creates empty files, so that free space remains. Only ext4 has few enough inodes for this.
    func useUpInodes() async throws {
        let filling = #"n=0; while true >"$0/filler.$n"; do n=$((n + 1)); done; stat --file-system --printf %d "$0""#
        let left = try await Command.run("sh", ["-c", filling, path])
        guard left.output == "0" else { throw TestFailure("inodes are left: \(left.transcript)") }
    }

    func makeRoom() async throws {
        _ = try await Command.run("sh", ["-c", "rm \"$0\"/filler.*", path])
    }

    func unmount() async throws {
        _ = try await Command.run("umount", ["--lazy", path])
    }
}

/// Like `withCluster`, but each member's directory is on its own small disk.
func withSmallDisks(
    _ names: [String], _ kind: SmallDisk.Kind, arguments: [String] = [],
    _ body: (TestCluster, [SmallDisk]) async throws -> Void
) async throws {
    let cluster = try TestCluster(keystore: .openKeyFile)
    var disks: [SmallDisk] = []
    var failure: (any Error)?
    do {
        for name in names { disks.append(try await SmallDisk(at: "\(cluster.directory)/\(name)", kind)) }
        try await cluster.found(names[0], arguments: arguments)
        let first = await cluster[0]
        for name in names.dropFirst() {
            try await cluster.join(name, with: cluster.joinToken(for: name, madeOn: first))
        }
        try await cluster.awaitVoters(names.count, accordingTo: first)
        try await body(cluster, disks)
    } catch {
        failure = error
    }
    let unmounting = disks
    await cluster.endAll()
    for disk in unmounting { try await disk.unmount() }
    // The first call could not remove the directories while the disks were mounted.
    await cluster.endAll()
    if let failure { throw failure }
}

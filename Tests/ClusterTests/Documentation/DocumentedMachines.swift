/// The machines that the documentation speaks of, as folders of this one: `mN` at 10.0.0.N, with its own /var/lib/credence
/// and /etc/credence. All that is real is the members; names of places are replaced by others.
struct DocumentedMachines {
    let folder: String
    /// The port that replaces each of `documentedPorts`.
    let ports: [Int: Int]
    /// The values of `needs=` that this machine satisfies.
    let programs: Set<String>

    static let documentedPorts: [Int] = [8443, 8450, 8451, 8080, 9000, 9443]
    static let installation: String = "docs/getting-started/install.md"

    /// The page's blocks as a script, which names each block on standard error and stops at the first failure.
    ///
    /// The blocks of `setup` run first. Of their working files, the page gets only the CA certificate.
    func script(of page: DocumentationPage, after setup: DocumentationPage? = nil) -> String {
        var parts: [String] = [Self.preamble.replacing("@folder@", with: folder).replacing("@loopback@", with: placed("8451", on: "m1")).replacing("@root@", with: DocumentationPage.root).replacing("@port@", with: placed("8443", on: "m1"))]
        if let setup { parts += steps(of: setup) + ["find \"$FOLDER/work\" -type f ! -name authority.crt -delete"] }
        return (parts + steps(of: page)).joined(separator: "\n") + "\n"
    }

    private func steps(of page: DocumentationPage) -> [String] {
        var parts: [String] = []
        var isSkipped: Bool = false
        for box in page.boxes.filter({ $0.words.contains("first") }) + page.boxes.filter({ !$0.words.contains("first") }) {
            if let name = box.value("file") { parts.append(saving(box.text, as: name)) }
            if box.words == ["text", "output"], !isSkipped { parts.append("printed <<'END_OF_BOX'\n\(box.text)\nEND_OF_BOX") }
            if box.isSample, !isSkipped { parts.append("resembled <<'END_OF_BOX'\n\(box.text)\nEND_OF_BOX") }
            guard let machine = box.machine else { continue }
            if machine == "tarball" {
                // RunningExampleTests runs these blocks, which continue from one page to the next.
                isSkipped = true
                continue
            }
            let place: String = "\(page.path), line \(box.line), on \(machine)"
            isSkipped = box.value("needs").map { !programs.contains($0) } ?? false
            if isSkipped {
                print("Skipped \(place): \(box.value("needs") ?? "") is missing")
                continue
            }
            for other in box.value("stops")?.split(separator: ",") ?? [] { parts.append("on \(other)\nsystemctl stop credence") }
            parts.append("echo '##### \(place)' >&2\non \(machine)\nexec >\"$FOLDER/output\"")
            // A terminal shows both streams, and so does a sample.
            let isSampled: Bool = page.boxes.first { $0.line > box.line }?.isSample == true
            if isSampled { parts.append("exec 3>&2 2>&1") }
            if let path = box.value("uses"), let name = path.split(separator: "/").last {
                parts.append(saving(Files.text("\(DocumentationPage.root)/\(path)"), as: String(name)))
            }
            if let directory = box.value("collects") { parts.append("collect \(directory)") }
            let text: String = placed(box.text, on: machine)
            if let code = box.value("exit") {
                parts.append("set +e\n\(text)\n[ $? = \(code) ] || { echo 'the exit code is not \(code)' >&2; exit 1; }\nset -e")
            } else {
                parts.append(text)
            }
            if isSampled { parts.append("exec 2>&3 3>&-") }
            if box.text.contains("credence serve") { parts.append("served") }
            for other in box.value("also")?.split(separator: ",") ?? [] { parts.append("on \(other)\n\(placed(box.text, on: String(other)))") }
        }
        return parts
    }

    private func saving(_ text: String, as name: String) -> String {
        "install -D -m 644 /dev/stdin \"$FOLDER/work/\(name)\" <<'END_OF_BOX'\n\(placed(text, on: "m1"))\nEND_OF_BOX"
    }

    private func placed(_ text: String, on machine: String) -> String {
        text.replacing(/[0-9]+/) { match in Int(match.output).flatMap { ports[$0] }.map { String($0) } ?? String(match.output) }
            .replacing("10.0.0.", with: "127.0.0.")
            .replacing("/var/lib/credence", with: "\(folder)/\(machine)/data").replacing("/etc/credence", with: "\(folder)/\(machine)/etc")
    }

    /// `systemctl` starts, stops and restarts the member of its machine, as the unit would, and waits for it as systemd does. Its
    /// `rm` is the real one: what pages delete lies in the folder.
    private static let preamble = #"""
        set -euo pipefail
        export FOLDER=@folder@ MACHINE=
        unset CREDENCE_ADDRESS CREDENCE_TOKEN CREDENCE_FINGERPRINT CREDENCE_API_INFO CREDENCE_REMOTE
        mkdir -p "$FOLDER/bin" "$FOLDER/work"
        touch "$FOLDER/pids" "$FOLDER/output"
        cat >"$FOLDER/bin/credence" <<'END'
        #!/usr/bin/env bash
        # A member in the foreground leaves its process id. One that is set up listens on its own address only: all machines are one.
        # The operator confirms each plan.
        case "$*" in
            "snapshot restore "*--start*) set -- "$@" --yes --config "$FOLDER/$MACHINE/etc/credence.yaml" ;;
            "member recover "* | "member wipe "*) [[ $* = *--yes* ]] || set -- "$@" --yes ;;
        esac
        case "${1-}-$MACHINE" in
            serve-*) echo $$ >>"$FOLDER/pids"; exec "$CREDENCE_UNDER_TEST" "$@" >>"$FOLDER/$MACHINE.log" 2>&1 </dev/null ;;
            init-m*) exec "$CREDENCE_UNDER_TEST" "$@" --listen "127.0.0.${MACHINE#m}:@port@" --config "$FOLDER/$MACHINE/etc/credence.yaml" ;;
            *) exec "$CREDENCE_UNDER_TEST" "$@" ;;
        esac
        END
        cat >"$FOLDER/bin/systemctl" <<'END'
        #!/usr/bin/env bash
        set -euo pipefail
        home=$FOLDER/$MACHINE
        case "$*" in
            "start credence-backup")
                mkdir -p "$home/data-backups"
                BACKUP_DIRECTORY=$home/data-backups KEEP_DAYS=7 CREDENTIALS_DIRECTORY=$home/etc exec @root@/cluster/systemd/backup save ;;
            "enable --now credence-backup.timer" | "enable --quiet --now credence-backup.timer") exit 0 ;;
            "show --property ExecStart credence") exec echo "credence serve --config $home/etc/credence.yaml" ;;
            "is-active --quiet credence") exec test -s "$home.pid" ;;
            *" credence") ;;
            *) exit 5 ;;
        esac
        stop() {
            [ -s "$home.pid" ] || return 0
            kill -TERM "$(cat "$home.pid")" 2>/dev/null || true
            while kill -0 "$(cat "$home.pid")" 2>/dev/null; do sleep 0.05; done
            rm "$home.pid"
        }
        start() {
            [ ! -s "$home.pid" ] || return 0
            # A restored member has only the package's configuration, and gets its passphrase from the unit.
            grep -q '^listen:' "$home/etc/credence.yaml" || echo "listen: 127.0.0.${MACHINE#m}:@port@" >>"$home/etc/credence.yaml"
            [ ! -e "$home/etc/passphrase" ] || install -D -m 600 "$home/etc/passphrase" "$home/credentials/credence.passphrase"
            [ ! -d "$home/credentials" ] || export CREDENTIALS_DIRECTORY=$home/credentials
            setsid "$CREDENCE_UNDER_TEST" serve --config "$home/etc/credence.yaml" >>"$home.log" 2>&1 </dev/null &
            echo $! | tee -a "$FOLDER/pids" >"$home.pid"
            until curl --silent --fail --output /dev/null --unix-socket "$home/data/credence.sock" http://localhost/healthz; do
                kill -0 "$(cat "$home.pid")" 2>/dev/null || { tail -n 5 "$home.log" >&2; exit 1; }
                sleep 0.05
            done
        }
        case $1 in
            enable | start) start ;;
            stop | disable) stop ;;
            restart) stop; start ;;
            reload) kill -HUP "$(cat "$home.pid")" ;;
            *) exit 5 ;;
        esac
        END
        [ -z "${PYTHON-}" ] || printf '#!/bin/sh\nexec "%s" "$@"\n' "$PYTHON" >"$FOLDER/bin/python3"
        chmod +x "$FOLDER"/bin/*
        export PATH=$FOLDER/bin:$PATH:/usr/sbin
        cd "$FOLDER/work"
        trap 'exit 143' TERM
        exec 4>&2
        trap 'tail -n 20 "$FOLDER/output" >&4; kill $(jobs -p) 2>/dev/null || true; xargs --no-run-if-empty kill -KILL <"$FOLDER/pids" 2>/dev/null || true' EXIT

        on() {
            [ "$MACHINE" != "$1" ] || return 0
            unset CREDENCE_ADDRESS CREDENCE_TOKEN CREDENCE_REMOTE
            export MACHINE=$1 CREDENCE_DATA=$FOLDER/$1/data CREDENCE_CONFIG_DIR=$FOLDER/$1/config
            [ "$1" != laptop ] || unset CREDENCE_DATA
            mkdir -p "$FOLDER/$1/etc"
            [[ $1 != m* || -e $FOLDER/$1/etc/credence.yaml ]] || echo "data: $CREDENCE_DATA" >"$FOLDER/$1/etc/credence.yaml"
            [ "$1" = dev ] || return 0
            TMPDIR=$FOLDER credence serve --dev --listen 127.0.0.1:0 --listen-loopback @loopback@ &
            until grep -qs export "$FOLDER/dev.log"; do sleep 0.05; done
            eval "$(grep export "$FOLDER/dev.log")"
        }
        collect() {
            local source
            rm -rf "$1" && mkdir "$1"
            for source in "$FOLDER"/m*/data-backups; do cp -r "$source" "$1/$(basename "${source%/*}")"; done
            cp "$FOLDER/m1/etc/backup.passphrase" "$FOLDER/$MACHINE/etc/"
            echo "advertise: 127.0.0.${MACHINE#m}:@port@" >>"$FOLDER/$MACHINE/etc/credence.yaml"
            echo "peer: 127.0.0.6:@port@,127.0.0.7:@port@" >>"$FOLDER/$MACHINE/etc/credence.yaml"
        }
        sudo() { [ "$1 $2" = "-u credence" ] && "${@:3}"; }
        printed() {
            local line end rest=$'\n'$(tr -d '\r' <"$FOLDER/output")$'\n'
            while IFS= read -r line; do
                if [[ $line = *" ..." ]]; then line=${line%...} end=; else end=$'\n'; fi
                [[ $rest = *$'\n'"$line$end"* ]] || { echo "the output lacks the line: $line" >&2; exit 1; }
                rest=$'\n'${rest#*$'\n'"$line$end"}
            done
        }
        # Masks what differs between runs: words with a digit, IDs, which member leads, and the widths of columns.
        masked() { sed -E 's/[^ ]*[0-9][^ ]*|[A-Za-z_-]{22,}|\<(yes|no)\>/#/g; s/ +/ /g; s/ $//'; }
        resembled() {
            masked <"$FOLDER/output" >"$FOLDER/masked"
            cp "$FOLDER/masked" "$FOLDER/output"
            masked | printed
        }
        served() {
            until curl --silent --fail --output /dev/null --unix-socket "$CREDENCE_DATA/credence.sock" http://localhost/readyz; do
                kill -0 "$(tail -n 1 "$FOLDER/pids")" || { tail -n 5 "$FOLDER/$MACHINE.log" >&2; exit 1; }
                sleep 0.05
            done
        }
        """#
}

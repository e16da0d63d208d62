import ArgumentParser
import Commands

struct CompletionCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "completion", abstract: "Print a shell completion script.",
        discussion: """
            To enable completion, run the command for your shell. For zsh, ~/.zfunc must be in fpath before \
            compinit runs.

            bash  source <(credence completion bash)
            zsh   credence completion zsh > ~/.zfunc/_credence
            fish  credence completion fish > ~/.config/fish/completions/credence.fish
            """)

    @Argument(help: "Shell to print the script for.") var shell: Shell

    enum Shell: String, ExpressibleByArgument, CaseIterable {
        case bash, zsh, fish

        var kind: CompletionShell {
            switch self {
            case .bash: .bash
            case .zsh: .zsh
            case .fish: .fish
            }
        }
    }

    func perform() async throws(CommandFailure) {
        Terminal.out(Credence.completionScript(for: shell.kind))
    }
}

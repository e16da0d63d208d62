import Foundation
import Notation

/// Asks `reference.py` whether an independent parser reads accepted bytes in the same way.
enum Reference {
    private static let pipes: (questions: Pipe, answers: Pipe) = {
        let questions = Pipe()
        let answers = Pipe()
        let process = Process()
        process.executableURL = URL(filePath: Fuzz.setting("CREDENCE_FUZZ_PYTHON"))
        process.arguments = ["Tests/Fuzz/reference.py"]
        process.standardInput = questions
        process.standardOutput = answers
        require((try? process.run()) != nil, "Python did not start")
        return (questions, answers)
    }()

    /// - Parameters:
    ///   - check: The name of a function in `reference.py`.
    ///   - arguments: The function's arguments, which are the input and what Credence read from it.
    static func confirm(_ check: String, _ arguments: [[UInt8]]) {
        let line: String = ([check] + arguments.map(Hex.encode)).joined(separator: ",") + "\n"
        pipes.questions.fileHandleForWriting.write(Data(line.utf8))
        var answer: UInt8 = 0
        // libFuzzer's timer interrupts the call.
        while unsafe read(pipes.answers.fileHandleForReading.fileDescriptor, &answer, 1) < 0, errno == EINTR {}
        require(answer == UInt8(ascii: "y"), "the reference parser disagrees")
    }
}

using System.Text.RegularExpressions;

namespace OrleansMl.Architecture.Tests;

/// <summary>A message is for people, and may be reworded. Code tests an error's type, <c>Cause</c> or fields instead.</summary>
public sealed partial class ErrorTextTests
{
    /// <summary>The files that may read an error's text, and in how many places.</summary>
    private static readonly Dictionary<string, int> Allowed = new()
    {
        // Errors of other libraries, which have no codes.
        ["Core/Operations/DocumentJson.cs"] = 1, // System.Text.Json
        ["Core/Schedules/ScheduleTimes.cs"] = 1, // Cronos
        ["Data/Datasets/Json/JsonRecords.cs"] = 2, // System.Text.Json
        ["Data/Datasets/Parquet/ParquetLibrary.cs"] = 1, // ParquetSharp
        ["Devices/Graphs/NativeRuntime.cs"] = 1, // the library loader
        ["Engines.Onnx/Serving/Acceleration/AcceleratorErrors.cs"] = 2, // ONNX Runtime
        ["Engines.Onnx/Serving/OnnxErrors.cs"] = 9, // ONNX Runtime
        ["Engines.Onnx/Serving/OnnxGraphRunner.cs"] = 1, // ONNX Runtime
        ["Engines.Torch/Acceleration/AcceleratorErrors.cs"] = 1, // LibTorch
        ["Engines.Torch/Estimators/Trees/LightGbm.cs"] = 1, // LightGBM
        ["Engines.Torch/Graphs/NodeCall.cs"] = 1, // LibTorch
        ["Gateway/Datasets/MultipartParts.cs"] = 1, // ASP.NET Core
        ["Gateway/Operations/ErrorResult.cs"] = 1, // System.Text.Json
        ["Gateway/Serving/Grpc/GrpcErrors.cs"] = 1, // gRPC
        ["Services/Operations/SiloFailures.cs"] = 2, // Orleans
        ["Silo/Doctor/DoctorCheck.cs"] = 1, // CUDA
        ["Storage/Entra/EntraCredentials.cs"] = 1, // Azure.Identity
        ["Storage/Features/SqliteRowProgram.cs"] = 1, // SQLite
        ["Storage/Operations/DatabaseRetry.cs"] = 1, // Npgsql
        ["Storage/StorageDiagnostics.cs"] = 1, // SQLite

        // Fixed markers that released versions store or send without a code.
        ["Core/Work/AcceleratorAttempts.cs"] = 1, // a stored attempt
        ["Core/Work/WorkStateMachine.cs"] = 2, // the end of an attempt on an older silo
        ["Services/Membership/DuplicateActivations.cs"] = 1, // a rejection by an older silo

        // These work with any wording.
        ["Cli/CliAction.cs"] = 1, // does not print a text twice
        ["Cli/Work/WorkText.cs"] = 1, // does not print a text twice
        ["Hosting/Applications/AppSettings.cs"] = 1, // shortens the configuration key that precedes an error
    };

    [Fact]
    public void No_code_tests_or_rewrites_the_text_of_our_errors()
    {
        const string Prefix = "src/OrleansMl.";
        var violations =
            from path in SourceTree.Files("*.cs").Concat(SourceTree.Files("*.razor"))
            where path.StartsWith(Prefix, StringComparison.Ordinal)
            let found = TextUse().Count(File.ReadAllText(Path.Combine(SourceTree.Root, path)))
            let allowed = Allowed.GetValueOrDefault(path[Prefix.Length..])
            where found != allowed
            select $"{path} reads an error's text in {found} places, expected {allowed}.";

        Assert.Empty(violations);
    }

    [Theory]
    [InlineData("error.Message.Contains(\"unknown input\")", true)]
    [InlineData("result.Reason\n    .Replace(a, b)", true)]
    [InlineData("e.Message == Texts.Missing", true)]
    [InlineData("task is { Error: \"it was cancelled\" }", true)]
    [InlineData("key + error.Message[prefix.Length..]", true)]
    [InlineData("Row().Match(error.Message)", true)]
    [InlineData("error.Message[..MaxLength]", false)]
    [InlineData("error.Reason == \"enrolment_expired\"", false)]
    public void A_planted_use_is_found(string code, bool isUse) =>
        Assert.Equal(isUse, TextUse().IsMatch(code));

    [GeneratedRegex(
        """
            (?i:message|error|reason)\)?[!?]?\s*\.(?:Contains|StartsWith|EndsWith|Equals|Replace|IndexOf|LastIndexOf|Split|Substring)\(
            | \.(?:Message|Error)\s+[=!]=\s+(?!null)
            | \b(?:Message|Error|Reason)(?:\s+(?:[=!]=|is|is\ not)|:)\s+"[^"]*[ ]
            | \.Message\[(?!\.\.)
            | (?:Match|Matches|Replace)\(\s*\w+\.Message\b
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex TextUse();
}

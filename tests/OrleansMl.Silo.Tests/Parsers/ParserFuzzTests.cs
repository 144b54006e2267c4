using System.Diagnostics;

namespace OrleansMl.Silo.Tests.Parsers;

/// <summary>A short run of <c>scripts/fuzz parsers</c>.</summary>
public sealed class ParserFuzzTests
{
    [Theory]
    [InlineData("templates")]
    [InlineData("sql")]
    [InlineData("onnx")]
    [InlineData("tokenizers")]
    [InlineData("svmlight")]
    [InlineData("conll")]
    public async Task Generated_inputs_are_accepted_or_rejected_within_the_limits(string parser)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var program = Path.Combine(AppContext.BaseDirectory, "OrleansMl.Silo.Tests");
        using var process = Process.Start(
            new ProcessStartInfo(program, ["fuzz", "parsers", parser, "--cases", "2000"])
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
            }
        )!;
        var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);

        Assert.True(process.ExitCode == 0, output);
        // A generator must reach both outcomes often.
        Assert.Matches(@": \d{3,} accepted, \d{3,} rejected", output);
    }
}

using System.Diagnostics;
using System.Runtime.CompilerServices;
using OrleansMl.Tests;

namespace OrleansMl.Contracts.Tests;

/// <summary>Tests the time limit that all test projects share. It is here because this project starts fastest.</summary>
public sealed class TimeLimitTests
{
    private const string HangVariable = "OML_TEST_HANG";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("until cancelled", "failed: 1")]
    [InlineData("forever", "ignores cancellation")]
    public async Task A_test_that_hangs_fails_with_the_stacks_of_its_process(
        string hang,
        string ending
    )
    {
        // This test runs itself in a second process, where it hangs.
        if (Environment.GetEnvironmentVariable(HangVariable) is { } requested)
        {
            if (requested == hang)
                Hang(hang == "forever" ? CancellationToken.None : Token);
            return;
        }

        var start = new ProcessStartInfo(
            Path.Combine(AppContext.BaseDirectory, typeof(TimeLimitTests).Assembly.GetName().Name!),
            ["--filter-class", typeof(TimeLimitTests).FullName!, "--no-ansi", "--progress", "off"]
        )
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { [HangVariable] = hang, [TimeLimit.Variable] = "3" },
        };
        using var process = Process.Start(start)!;
        var streams = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(Token),
            process.StandardError.ReadToEndAsync(Token)
        );
        await process.WaitForExitAsync(Token);

        var output = string.Concat(streams);
        Assert.NotEqual(0, process.ExitCode);
        Assert.Contains("exceeded its time limit of 3 s", output, StringComparison.Ordinal);
        Assert.Contains(
            $"{nameof(TimeLimitTests)}.{nameof(Hang)}(",
            output,
            StringComparison.Ordinal
        );
        Assert.Contains(ending, output, StringComparison.Ordinal);
    }

    [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.NoOptimization)]
    private static void Hang(CancellationToken cancellationToken)
    {
        using var never = new ManualResetEventSlim();
        WaitHandle.WaitAny([never.WaitHandle, cancellationToken.WaitHandle]);
    }
}

using System.Diagnostics;
using OrleansMl.Platform;

namespace OrleansMl.Core.Tests.Operations;

public sealed class ChildProcessTests
{
    [Fact]
    public async Task A_program_that_fills_its_error_pipe_still_ends_with_its_code_and_output()
    {
        var (exitCode, output, error) = await RunAsync(
            "head -c 200000 /dev/zero >&2; echo done; exit 3",
            Timeout.InfiniteTimeSpan
        );

        Assert.Equal((3, "done\n", 200_000), (exitCode, output, error.Length));
    }

    [Fact]
    public Task A_program_that_closes_its_output_and_hangs_times_out() =>
        Assert.ThrowsAsync<TimeoutException>(() =>
            RunAsync("exec sleep 600 >&- 2>&-", TimeSpan.FromMilliseconds(100))
        );

    private static Task<(int, string, string)> RunAsync(string script, TimeSpan timeout)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The test needs a POSIX shell.");
        return ChildProcess.RunAsync(
            new ProcessStartInfo("sh", ["-c", script])
            {
                UseShellExecute = false,
                RedirectStandardError = true,
            },
            timeout,
            TimeProvider.System,
            TestContext.Current.CancellationToken
        );
    }
}

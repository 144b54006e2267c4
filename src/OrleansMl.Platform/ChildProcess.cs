using System.Diagnostics;

namespace OrleansMl.Platform;

/// <summary>Runs a short program to its end, and collects its output.</summary>
public static class ChildProcess
{
    /// <summary>Runs a program, and kills it on a timeout or cancellation. It does not wait for the kill, which a stuck driver can block.</summary>
    /// <returns>The exit code and the output. <c>Error</c> is empty unless <paramref name="start"/> redirects standard error.</returns>
    /// <exception cref="TimeoutException">The program did not end in time.</exception>
    public static async Task<(int ExitCode, string Output, string Error)> RunAsync(
        ProcessStartInfo start,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var process = Start(start);
        var reading = ReadAsync(process);
        try
        {
            return await reading.WaitAsync(timeout, time, cancellationToken);
        }
        catch
        {
            process.Kill();

            // The abandoned read fails once the process is disposed, which would be logged as an unobserved error.
            _ = reading.ContinueWith(ended => ended.Exception, TaskScheduler.Default);
            throw;
        }
    }

    /// <summary>Runs one of our own programs. On cancellation, it asks the program to stop, and waits until it has cleaned up.</summary>
    /// <returns>The exit code and the output. <c>Error</c> is empty unless <paramref name="start"/> redirects standard error.</returns>
    public static async Task<(int ExitCode, string Output, string Error)> RunGracefullyAsync(
        ProcessStartInfo start,
        CancellationToken cancellationToken
    )
    {
        using var process = Start(start);
        await using var stopping = cancellationToken.Register(() =>
            HostPlatform.Processes.RequestStop(process)
        );
        var result = await ReadAsync(process);
        cancellationToken.ThrowIfCancellationRequested();
        return result;
    }

    private static Process Start(ProcessStartInfo start)
    {
        ArgumentNullException.ThrowIfNull(start);
        start.RedirectStandardOutput = true;
        return Process.Start(start)!;
    }

    // Both pipes are read at once, because a program blocks when either is full.
    private static async Task<(int, string, string)> ReadAsync(Process process)
    {
        var texts = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(),
            process.StartInfo.RedirectStandardError
                ? process.StandardError.ReadToEndAsync()
                : Task.FromResult("")
        );
        await process.WaitForExitAsync();
        return (process.ExitCode, texts[0], texts[1]);
    }
}

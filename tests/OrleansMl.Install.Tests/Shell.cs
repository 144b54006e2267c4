using System.Diagnostics;

namespace OrleansMl.Install.Tests;

internal static class Shell
{
    /// <returns>The exit code, and all that it wrote.</returns>
    public static async Task<(int Code, string Text)> RunAsync(string program, params string[] args)
    {
        var start = new ProcessStartInfo(program, args)
        {
            WorkingDirectory = SourceTree.Root,
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var cancel = TestContext.Current.CancellationToken;
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(cancel);
            var error = process.StandardError.ReadToEndAsync(cancel);
            var text = await output + await error;
            await process.WaitForExitAsync(cancel);
            return (process.ExitCode, text);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    /// <summary>Runs a program that must succeed.</summary>
    public static async Task CheckAsync(string program, params string[] args)
    {
        var (code, text) = await RunAsync(program, args);
        Assert.True(code == 0, $"{program} {string.Join(' ', args)}: exit code {code}\n{text}");
    }
}

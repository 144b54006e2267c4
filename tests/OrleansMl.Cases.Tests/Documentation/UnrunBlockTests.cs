using System.Diagnostics;
using System.Text.RegularExpressions;

namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>
/// Checks the commands that the suite cannot run against the repository's files. <c>DocumentationTests</c> checks their
/// paths and their <c>oml</c> commands.
/// </summary>
public sealed partial class UnrunBlockTests
{
    [Fact]
    public void Commands_that_no_test_runs_match_the_repository()
    {
        var blocks = ManualBlock.ReadAll().Where(UnrunBlocks.Lists).ToList();

        Assert.DoesNotContain(blocks, block => block.IsOutput);
        Assert.Empty(
            blocks
                .Where(block => block.IsShell)
                .SelectMany(block =>
                    FindFaults(block.Text).Select(fault => $"{block.Page}:{block.Line}: {fault}")
                )
        );
    }

    [Theory]
    [InlineData("echo \"$(date\"")]
    [InlineData("scripts/package --acelerator cuda")]
    [InlineData("dotnet add package OrleansMl.Client --version 0.0.9")]
    [InlineData("dotnet add package OrleansMl.Clients")]
    [InlineData("docker build --target gpu .")]
    [InlineData("docker build --build-arg PARCELS=orleansml .")]
    [InlineData("kubectl rollout status statefulset/silos")]
    [InlineData("kubectl create secret generic orleansml --from-literal=passphrase=x")]
    [InlineData("python3 examples/federated-python/device.py --jobs phones")]
    public void A_planted_fault_is_found(string command) => Assert.Single(FindFaults(command));

    private static IEnumerable<string> FindFaults(string commands)
    {
        if (!IsValidShell(commands))
            yield return "bash cannot parse the block";

        foreach (var (word, definition, source) in References(commands))
        {
            if (!Regex.IsMatch(ReadAll(source), $@"(?<![\w-]){Regex.Escape(definition)}(?![\w-])"))
                yield return $"'{word}' is not defined in {source}";
        }
    }

    /// <summary>Returns each word that the repository defines, the text of its definition, and the file or folder that must contain that text.</summary>
    private static IEnumerable<(string Word, string Definition, string Source)> References(
        string commands
    )
    {
        const string Containerfile = "build/packaging/Containerfile";
        (string Pattern, string Definition, string Source)[] rules =
        [
            (@"(?:--version |orleansml/[\w-]+:)([\d.]+)", "<Version>$1", "Directory.Build.props"),
            (@"add package (\S+)", "$1.csproj", "build/packaging/Packages.proj"),
            (@"--target (\S+)", "AS $1", Containerfile),
            (@"--build-arg (\w+)", "ARG $1", Containerfile),
            (@"(?:statefulset|service)/(\S+)", "name: $1", "cluster-config"),
            (@"(?<=generic orleansml [^#]*)--from-literal=([\w-]+)", "key: $1", "cluster-config"),
        ];
        foreach (var (pattern, definition, source) in rules)
        {
            foreach (Match match in Regex.Matches(commands, pattern))
                yield return (match.Value, match.Result(definition), source);
        }

        foreach (Match call in ScriptCall().Matches(commands))
        {
            var options = call.Groups["arguments"].Value.Split(' ');
            foreach (var option in options.Where(word => word is ['-', '-', _, ..]))
                yield return (option, option, call.Groups["script"].Value);
        }
    }

    private static string ReadAll(string source)
    {
        var path = Path.Combine(DocumentedWorld.Root(), source);
        var files = File.Exists(path)
            ? [path]
            : Directory.GetFiles(path, "*", SearchOption.AllDirectories);
        return string.Join('\n', files.Select(File.ReadAllText));
    }

    private static bool IsValidShell(string commands)
    {
        // With -n, bash reads the commands without running them.
        using var bash = Process.Start(
            new ProcessStartInfo("bash", ["-n", "-c", commands])
            {
                UseShellExecute = false,
                RedirectStandardError = true,
            }
        )!;
        bash.WaitForExit();
        return bash.ExitCode == 0;
    }

    [GeneratedRegex(@"(?<script>scripts/[\w-]+|examples/\S+\.py)(?<arguments>[^#\n]*)")]
    private static partial Regex ScriptCall();
}

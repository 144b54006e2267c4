using System.Text.Json;
using System.Text.RegularExpressions;

namespace OrleansMl.Install.Tests;

/// <summary>
/// Follows the steps of <c>build/packaging/Containerfile</c> on a machine, as https://docs.docker.com/reference/dockerfile/ describes them. A step
/// that it doesn't know fails the test.
/// </summary>
internal sealed partial class Containerfile
{
    private readonly Dictionary<string, string> _arguments = [];

    public IReadOnlyList<string> Command { get; private set; } = [];

    public string User { get; private set; } = "root";

    /// <summary>Its variables, each <c>NAME=VALUE</c>.</summary>
    public IReadOnlyList<string> Variables { get; private set; } = [];

    /// <summary>The writable volume's path.</summary>
    public string Volume { get; private set; } = "";

    /// <summary>Runs the steps that change the image, and remembers how it is started.</summary>
    public static async Task<Containerfile> BuildAsync(Machine machine)
    {
        var image = new Containerfile();
        var text = await File.ReadAllTextAsync(
            Path.Combine(SourceTree.Root, "build", "packaging", "Containerfile"),
            TestContext.Current.CancellationToken
        );
        // The default target is the first stage. The one after it needs the CUDA package.
        Assert.EndsWith("\nFROM cpu\n", text, StringComparison.Ordinal);
        var lines = text.Split('\n')
            .TakeWhile(line => line != "FROM cpu AS cuda")
            .Where(line => line.Length > 0 && line[0] != '#');
        foreach (
            var step in string.Join('\n', lines)
                .Replace("\\\n", "", StringComparison.Ordinal)
                .Split('\n')
        )
        {
            var (name, rest) = step.Split(' ', 2) is [var first, var second]
                ? (first, second)
                : (step, "");
            await image.FollowAsync(machine, name, rest);
        }
        return image;
    }

    private async Task FollowAsync(Machine machine, string name, string rest)
    {
        switch (name)
        {
            case "FROM":
                // The machine is Debian's smallest system, as this image is.
                Assert.Equal("debian:bookworm-slim AS cpu", rest);
                break;
            case "ARG":
                _arguments.Add(rest.Split('=')[0], rest.Split('=')[1].Trim('"'));
                break;
            case "RUN":
                await RunAsync(machine, rest);
                break;
            case "USER":
                User = rest.Split(':')[0];
                break;
            case "ENV":
                Variables = [.. Variables, rest];
                break;
            case "VOLUME":
                Volume = rest;
                break;
            case "ENTRYPOINT" or "CMD":
                Command = [.. Command, .. JsonSerializer.Deserialize<string[]>(rest)!];
                break;
            case "WORKDIR" or "EXPOSE":
                break;
            default:
                Assert.Fail($"The test doesn't know the step {name}.");
                break;
        }
    }

    private Task<string> RunAsync(Machine machine, string commands)
    {
        // The build's folder is the packages', which the machine has already.
        var mount = BindMount().Match(commands);
        if (mount.Success)
            Assert.Equal("/packages", mount.Groups[1].Value);
        return machine.CheckAsync(
            User,
            BindMount().Replace(commands, ""),
            [.. _arguments.Select(argument => $"--setenv={argument.Key}={argument.Value}")]
        );
    }

    [GeneratedRegex("^--mount=type=bind,target=([^ ]+) ")]
    private static partial Regex BindMount();
}

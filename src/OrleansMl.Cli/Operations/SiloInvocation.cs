using OrleansMl.Contracts;
using OrleansMl.Platform;

namespace OrleansMl.Cli.Operations;

/// <summary>The arguments and environment from which this machine's silo gets its configuration.</summary>
/// <param name="Source">Where they were found, for the user.</param>
/// <param name="Arguments">The silo's arguments.</param>
internal sealed record SiloInvocation(string Source, IReadOnlyList<string> Arguments)
{
    private const string DefaultData = "oml-data";
    private const string ServiceConfig = "/etc/orleansml/silo.json";
    private const string ServiceEnvironment = "/etc/default/orleansml";

    /// <summary>The folder that relative paths refer to; empty for the current one.</summary>
    public string WorkingDirectory { get; init; } = "";

    /// <summary>Variables to set in addition to the caller's.</summary>
    public IReadOnlyList<(string Name, string Value)> Variables { get; init; } = [];

    /// <summary>Uses the given file; otherwise the running silo of the data folder, the installed service, or the defaults.</summary>
    /// <exception cref="InvalidInputException">This user may not read the silo's configuration.</exception>
    public static SiloInvocation Find(string? config, string? data, Func<string, string?> variable)
    {
        try
        {
            if (config is not null)
                return OfFile(Path.GetFullPath(config), data);

            var serviceData = File.Exists(ServiceConfig)
                ? SiloSettings.Read(ServiceConfig, variable).DataDirectory
                : null;
            var folder = Path.GetFullPath(
                data ?? (Directory.Exists(DefaultData) ? DefaultData : serviceData ?? DefaultData)
            );
            if (OfRunningSilo(folder) is { } running)
                return running;

            return Path.TrimEndingDirectorySeparator(folder) == serviceData
                ? OfFile(ServiceConfig, null)
                : new SiloInvocation(
                    $"the default configuration with data in {folder}",
                    ["--data", folder]
                );
        }
        catch (UnauthorizedAccessException e)
        {
            throw new InvalidInputException(
                $"the silo's configuration cannot be read: {e.Message} Run this command as the silo's user.",
                e
            );
        }
    }

    private static SiloInvocation OfFile(string config, string? data)
    {
        string[] arguments = data is null
            ? ["--config", config]
            : ["--config", config, "--data", data];
        return config == ServiceConfig && File.Exists(ServiceEnvironment)
            ? new SiloInvocation($"{config} with {ServiceEnvironment}", arguments)
            {
                Variables =
                [
                    .. Assignments(File.ReadAllLines(ServiceEnvironment))
                        .Select(pair => (pair.Name, pair.Value.Trim().Trim('"', '\''))),
                ],
            }
            : new SiloInvocation(config, arguments);
    }

    // The silo's record leaves out its arguments and environment, which may hold passwords.
    private static SiloInvocation? OfRunningSilo(string data)
    {
        if (!File.Exists(Path.Combine(data, SiloRecord.FileName)))
            return null;

        var record = SiloRecord.Read(data);
        using var process = DownCommand.Find(record.ProcessId, data);
        if (process is null)
            return null;

        if (!HostPlatform.HasLinuxFacilities)
            return new SiloInvocation(
                $"the default configuration with data in {data}. The running silo's arguments cannot be read on {HostPlatform.Name}; repeat them after '--'.",
                ["--data", data]
            );

        var arguments = Read("cmdline")
            .SkipWhile(argument => !argument.Contains("OrleansMl.Silo", StringComparison.Ordinal))
            .Skip(1);
        return new SiloInvocation(
            $"the configuration of the running silo {record.Name} (process {process.Id})",
            [.. arguments]
        )
        {
            WorkingDirectory = $"/proc/{process.Id}/cwd",
            Variables = [.. Assignments(Read("environ"))],
        };

        // Each entry ends with a zero byte.
        string[] Read(string file) =>
            File.ReadAllText($"/proc/{process.Id}/{file}").Split('\0')[..^1];
    }

    private static IEnumerable<(string Name, string Value)> Assignments(string[] lines) =>
        lines
            .Select(line => line.TrimStart().Split('=', 2))
            .Where(parts => parts.Length == 2 && IsSetting(parts[0]))
            .Select(parts => (parts[0].Trim(), parts[1]));

    // Only settings are copied. Variables such as TMPDIR or NOTIFY_SOCKET belong to the other process.
    private static bool IsSetting(string name) =>
        name.Split('_')[0] is "OML" or "AWS" or "CUDA" or "NVIDIA" or "POD";
}

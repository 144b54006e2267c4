using System.CommandLine;

namespace OrleansMl.Cli;

/// <summary>Options of every command.</summary>
internal static class GlobalOptions
{
    public const string DefaultUrl = "http://127.0.0.1:8080";

    public static Option<string[]> Url { get; } =
        new("--url")
        {
            Description =
                $"Gateway address; repeat it for failover. Default: OML_URL (comma-separated), else {DefaultUrl}.",
            HelpName = "URL",
            Recursive = true,
        };

    public static Option<string?> ApiKey { get; } =
        new("--api-key")
        {
            Description =
                "API key. Default: OML_API_KEY. Prefer setting OML_API_KEY, because command-line options are visible in the process list.",
            HelpName = "KEY",
            Recursive = true,
        };

    public static Option<bool> Json { get; } =
        new("--json")
        {
            Description =
                "Write the output as JSON. Errors are also written as JSON, to standard error.",
            Recursive = true,
        };

    public static Option<bool> NoColor { get; } =
        new("--no-color")
        {
            Description = "Disable colors, as the NO_COLOR variable does.",
            Recursive = true,
        };
}

using System.Text.Json;

namespace OrleansMl.Cli.Operations;

/// <summary>A silo's listen address and data folder, from its configuration file and the environment. The silo itself reads and validates the full configuration.</summary>
/// <param name="Url">The HTTP listen address, or null if not configured.</param>
/// <param name="DataDirectory">The data folder, or null if not configured.</param>
internal sealed record SiloSettings(string? Url, string? DataDirectory)
{
    private const string Section = "Silo";

    private static readonly JsonDocumentOptions Lenient = new()
    {
        CommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true,
    };

    /// <summary>Replaces the port and preserves the rest of the address, such as the '+' wildcard host.</summary>
    public static string WithPort(string url, int port) =>
        $"{url[..(url.LastIndexOf(':') + 1)]}{port}";

    /// <summary>Reads the settings. Ignores an unreadable file, which the silo itself reports.</summary>
    public static SiloSettings Read(string file, Func<string, string?> variable)
    {
        var silo = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        try
        {
            using var document = JsonDocument.Parse(File.ReadAllBytes(file), Lenient);
            if (document.RootElement.ValueKind == JsonValueKind.Object)
                foreach (var section in document.RootElement.EnumerateObject())
                    Take(section, silo);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            silo.Clear();
        }
        return new SiloSettings(Find(nameof(Url)), Find(nameof(DataDirectory)));

        string? Find(string key) =>
            variable($"OML_{Section}__{key}") is { Length: > 0 } set
                ? set
                : silo.GetValueOrDefault(key);
    }

    private static void Take(JsonProperty section, Dictionary<string, string> silo)
    {
        if (
            !section.Name.Equals(Section, StringComparison.OrdinalIgnoreCase)
            || section.Value.ValueKind != JsonValueKind.Object
        )
            return;
        foreach (var setting in section.Value.EnumerateObject())
            if (setting.Value.ValueKind == JsonValueKind.String)
                silo[setting.Name] = setting.Value.GetString()!;
    }
}

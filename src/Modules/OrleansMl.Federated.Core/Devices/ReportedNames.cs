namespace OrleansMl.Federated.Core.Devices;

/// <summary>Bounds the names under which the devices' reports are counted, because devices choose them.</summary>
public static class ReportedNames
{
    /// <summary>The name for reports that are unknown, malformed or too diverse.</summary>
    public const string Other = "other";

    private const int MaxNames = 32;
    private const int MaxLength = 220;

    /// <summary>Returns the name under which to add a report to some counts.</summary>
    public static string Choose<T>(string name, IReadOnlyDictionary<string, T> counts) =>
        name.Length is > 0 and <= MaxLength
        && !name.Any(char.IsControl)
        && (counts.Count < MaxNames || counts.ContainsKey(name))
            ? name
            : Other;
}

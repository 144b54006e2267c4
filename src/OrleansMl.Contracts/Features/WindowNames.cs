using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Features;

/// <summary>Names the resources of a model's window features, so that an application and the import of a bundle arrive at the same ones.</summary>
internal static class WindowNames
{
    /// <summary>The column that says from when an event counts.</summary>
    public const string AvailableAt = "available_at";

    private const int MaxModelLength = 48;
    private const int HashBytes = 4;

    /// <summary>Returns the name of the topic, and of the dataset with the history. Events with other columns get another, so that a class can be deployed silo by silo.</summary>
    public static string OfEvents(
        string model,
        string key,
        string time,
        IEnumerable<(string Name, ColumnKind Kind)> columns
    )
    {
        var described = columns
            .OrderBy(column => column.Name, StringComparer.Ordinal)
            .Select(column => $"{column.Name}:{column.Kind}");
        return $"{Shorten(model)}-events-{Hash([model, key, time, .. described])}";
    }

    public static string OfView(string model, string document) =>
        $"{Shorten(model)}-windows-{Hash([document])}";

    private static string Shorten(string model) => model[..Math.Min(model.Length, MaxModelLength)];

    private static string Hash(IEnumerable<string> parts) =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))),
            0,
            HashBytes
        );
}

using System.Text.Json;

namespace OrleansMl.Data.Datasets.Lakes.Delta;

/// <summary>The subject of an <c>add</c> or <c>remove</c> action.</summary>
/// <param name="Path">The decoded path, usually relative to the table's folder.</param>
/// <param name="PartitionValues">By physical column name; null if the action omits them.</param>
internal sealed record DeltaFile(
    string Path,
    Dictionary<string, string?>? PartitionValues,
    DeletionVector? Deletions,
    bool ChangesData
)
{
    private const string FileScheme = "file:";

    /// <summary>Together with the path, identifies the file's rows.</summary>
    public string DeletionsId => Deletions?.Id ?? "";

    public static DeltaFile Parse(JsonElement action) =>
        new(
            Decode(action.RequireText("path")),
            action.Find("partitionValues")?.ToMap(),
            DeletionVector.Parse(action.Find("deletionVector")),
            action.Find("dataChange")?.GetBoolean() ?? true
        );

    /// <summary>Decodes a URI once, and gives the spellings of a local absolute path one form.</summary>
    public static string Decode(string uri)
    {
        var path = Uri.UnescapeDataString(uri);
        if (path.StartsWith(FileScheme, StringComparison.Ordinal))
            return '/' + path[FileScheme.Length..].TrimStart('/');
        return path.StartsWith("./", StringComparison.Ordinal) ? path[2..] : path;
    }
}

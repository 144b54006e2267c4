using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Data.Datasets.Parquet;
using ParquetSharp;

namespace OrleansMl.Data.Datasets.Lakes.Delta;

/// <summary>The actions of one commit, checkpoint part or sidecar that a reader needs.</summary>
internal sealed class DeltaActions
{
    // Statistics are most of a checkpoint, and its removals are only tombstones.
    private static readonly string[] CheckpointFields =
    [
        "add.path",
        "add.partitionValues",
        "add.deletionVector",
        "metaData.id",
        "metaData.format.provider",
        "metaData.schemaString",
        "metaData.partitionColumns",
        "metaData.configuration",
        "protocol",
        "sidecar.path",
    ];

    public List<DeltaFile> Added { get; } = [];

    public List<DeltaFile> Removed { get; } = [];

    /// <summary>The names of the files in <c>_delta_log/_sidecars</c> that continue a V2 checkpoint.</summary>
    public List<string> Sidecars { get; } = [];

    public JsonElement? Protocol { get; private set; }

    public JsonElement? Metadata { get; private set; }

    /// <param name="name">The file's name in messages, whose extension gives its format.</param>
    /// <exception cref="InvalidInputException">The file is malformed.</exception>
    public static DeltaActions Read(string name, string path, CancellationToken cancellationToken)
    {
        try
        {
            var actions = new DeltaActions();
            var isJson = name.EndsWith(".json", StringComparison.Ordinal);
            foreach (var row in isJson ? ReadLines(path) : ReadCheckpoint(path))
            {
                cancellationToken.ThrowIfCancellationRequested();
                actions.Add(row, isJson);
            }
            return actions;
        }
        catch (Exception error) when (IsMalformed(error) || ParquetLibrary.IsFromFile(error))
        {
            throw new InvalidInputException(
                $"{name}: the Delta Lake log is damaged: {error.Message}",
                error
            );
        }
    }

    /// <summary>Returns whether an error comes from JSON that is invalid, or has a value of another type.</summary>
    public static bool IsMalformed(Exception error) =>
        error
            is JsonException
                or InvalidDataException
                or InvalidOperationException
                or FormatException;

    private static IEnumerable<JsonElement> ReadLines(string path) =>
        File.ReadLines(path)
            .Where(line => !string.IsNullOrWhiteSpace(line))
            .Select(line => JsonElement.Parse(line));

    private static IEnumerable<JsonElement> ReadCheckpoint(string path)
    {
        List<int> leaves = [];
        using (var file = new ParquetFileReader(path))
        {
            for (var leaf = 0; leaf < file.FileMetaData.NumColumns; leaf++)
            {
                using var column = file.FileMetaData.Schema.Column(leaf).Path;
                var name = column.ToDotString() + '.';
                if (
                    CheckpointFields.Any(field =>
                        name.StartsWith(field + '.', StringComparison.Ordinal)
                    )
                )
                    leaves.Add(leaf);
            }
        }
        return leaves.Count > 0 ? ParquetRecords.Read(path, [.. leaves]) : [];
    }

    private void Add(JsonElement row, bool isJson)
    {
        if (Find("add", "path") is { } added)
            Added.Add(DeltaFile.Parse(added));
        if (Find("remove", "path") is { } removed)
            Removed.Add(DeltaFile.Parse(removed));
        if (Find("sidecar", "path") is { } sidecar)
            Sidecars.Add(DeltaFile.Decode(sidecar.RequireText("path")).Split('/')[^1]);
        Protocol = Find("protocol", "minReaderVersion") ?? Protocol;
        Metadata = Find("metaData", "schemaString") ?? Metadata;

        // Some writers store an absent action in a checkpoint as a struct of nulls.
        JsonElement? Find(string action, string required) =>
            row.Find(action) is { } found && (isJson || found.Find(required) is not null)
                ? found
                : null;
    }
}

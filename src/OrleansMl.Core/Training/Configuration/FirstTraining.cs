using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Adapts a fine-tuning configuration for the first run, when no base version exists.</summary>
public static class FirstTraining
{
    /// <summary>Keys that require a base version.</summary>
    private static readonly string[] Continuing =
    [
        "start_from",
        "rows",
        "open_rows",
        "replay",
        "consolidation",
        "distillation",
    ];

    /// <summary>The configuration without them. If it names a fallback, it starts from that version.</summary>
    public static string Of(TrainingConfig config)
    {
        ArgumentNullException.ThrowIfNull(config);
        var root = Read(config.Source);
        var first = Without(root, Continuing);
        if (config.StartFrom?.Fallback is null)
            return DocumentWriter.Write(first);

        var start = (MappingNode)root.Find("start_from")!;
        var fromFallback = DocumentWriter.Put(
            Without(start, ["fallback"]),
            "model",
            start.Find("fallback")!
        );
        return DocumentWriter.Write(
            (MappingNode)DocumentWriter.Put(first, "start_from", fromFallback)
        );
    }

    /// <summary>Returns a valid configuration without one of its top-level keys.</summary>
    internal static string Without(string source, string key) =>
        DocumentWriter.Write(Without(Read(source), [key]));

    private static MappingNode Read(string source)
    {
        var limits = TrainingConfigLimits.Default;
        return (MappingNode)DocumentReader.Read(source, limits, new DocumentParseContext(limits))!;
    }

    private static MappingNode Without(MappingNode mapping, string[] keys) =>
        mapping with
        {
            Entries = [.. mapping.Entries.Where(entry => !keys.Contains(entry.Key.Text))],
        };
}

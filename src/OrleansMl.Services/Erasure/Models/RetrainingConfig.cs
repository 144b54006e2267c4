using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Services.Erasure.Models;

/// <summary>Derives the training configuration of an affected version's replacement.</summary>
internal static class RetrainingConfig
{
    // The earlier weights are left out, so the replacement needs all rows.
    private static readonly string[] IncrementalKeys =
    [
        "rows",
        "open_rows",
        "replay",
        "consolidation",
        "distillation",
        "start_from",
    ];

    /// <summary>Pins the dataset version and the base model, and removes the promotion rules, which the caller applies.</summary>
    /// <param name="yaml">The version's configuration.</param>
    /// <param name="dataset">The dataset version to train on.</param>
    /// <param name="start">The nearest unaffected ancestor; null to train from scratch.</param>
    /// <param name="isParent">Whether the version itself started from that ancestor.</param>
    /// <param name="refits">Whether the version has learned its held-out rows, which its replacement then must too.</param>
    /// <param name="excluded">All columns that must be no inputs; null to keep the configuration's.</param>
    public static string Create(
        string yaml,
        DatasetVersionId dataset,
        ModelVersionId? start,
        bool isParent,
        bool refits,
        IEnumerable<string>? excluded
    )
    {
        var limits = TrainingConfigLimits.Default;
        var root = (MappingNode)
            DocumentReader.Read(yaml, limits, new DocumentParseContext(limits))!;
        string[] removed =
        [
            "promotion",
            .. refits ? (string[])["cross_validation"] : [],
            .. isParent ? [] : IncrementalKeys.Where(key => start is null || key != "start_from"),
        ];

        var config = DocumentWriter.Put(
            root with
            {
                Entries = [.. root.Entries.Where(entry => !removed.Contains(entry.Key.Text))],
            },
            "dataset",
            new ScalarNode(1, 1, $"{dataset}", Quoted: true)
        );
        if (refits)
            config = DocumentWriter.Put(
                config,
                "refit",
                new ScalarNode(1, 1, "true", Quoted: false)
            );
        if (excluded is not null)
            config = DocumentWriter.Put(
                config,
                "input_features.except",
                new SequenceNode(
                    1,
                    1,
                    [.. excluded.Select(name => new ScalarNode(1, 1, name, Quoted: true))]
                )
            );
        if (start is not null)
            config = DocumentWriter.Put(
                config,
                "start_from.model",
                new ScalarNode(1, 1, $"{start}", Quoted: true)
            );

        return DocumentWriter.Write((MappingNode)config);
    }
}

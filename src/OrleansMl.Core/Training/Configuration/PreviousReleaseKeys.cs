using OrleansMl.Contracts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Keeps the keys that the previous release would reject out of the runs and searches that are submitted during a rolling upgrade.</summary>
public static class PreviousReleaseKeys
{
    private const string Outcomes = "outcomes";

    /// <summary>The new keys, each with the key that contains it.</summary>
    private static readonly string[] Unknown =
    [
        "outcomes.keep_implausible",
        "outcomes.known_at",
        "open_rows",
        "preprocessing.cycles",
        "promotion.if",
        "trees.feature_fraction_bynode",
        "trees.max_cat_to_onehot",
        "trust_inputs",
        "trust_split",
    ];

    /// <summary>
    /// Returns a training configuration or a search without <c>outcomes</c>. Clients add that key for a default outcome, which still reaches
    /// the table through continuous training. A text that is no document is returned as it is.
    /// </summary>
    /// <exception cref="ConflictException">The document has a new key that cannot be left out.</exception>
    public static string Adapt(string yaml)
    {
        var limits = TrainingConfigLimits.Default;
        if (DocumentReader.Read(yaml, limits, new(limits)) is not MappingNode root)
            return yaml;

        if (FindUnknown(root, parent: "") is { } key)
            throw new ConflictException(
                $"{key}: a silo of the previous release does not know this key. Submit it after 'oml upgrade finish'."
            );

        var training = root.Find("training") as MappingNode;
        if (root.Find(Outcomes) is null && training?.Find(Outcomes) is null)
            return yaml;

        if (training is not null)
            root = (MappingNode)DocumentWriter.Put(root, "training", WithoutOutcomes(training));
        return DocumentWriter.Write(WithoutOutcomes(root));
    }

    private static string? FindUnknown(DocumentNode node, string parent) =>
        node switch
        {
            SequenceNode list => list
                .Items.Select(item => FindUnknown(item, parent))
                .FirstOrDefault(key => key is not null),
            MappingNode mapping => mapping
                .Entries.Select(entry =>
                    Array.Find(Unknown, key =>
                        key == entry.Key.Text || key == $"{parent}.{entry.Key.Text}"
                    ) ?? FindUnknown(entry.Value, entry.Key.Text)
                )
                .FirstOrDefault(key => key is not null),
            _ => null,
        };

    private static MappingNode WithoutOutcomes(MappingNode mapping) =>
        mapping with
        {
            Entries = [.. mapping.Entries.Where(entry => entry.Key.Text != Outcomes)],
        };
}

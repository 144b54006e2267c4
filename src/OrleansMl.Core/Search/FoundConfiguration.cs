using System.Globalization;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Search;

/// <summary>Writes a search's result as a ready-to-train configuration.</summary>
internal static class FoundConfiguration
{
    private const string Parts = "cross_validation";

    /// <summary>Keys that are set separately for each ensemble member.</summary>
    private static readonly string[] PerMemberKeys = ["model_type", "trees", "combiner", "trainer"];

    /// <summary>Whether trials of these spaces differ in nothing that models of an ensemble share. Fine-tuned models form no ensemble.</summary>
    public static bool CanJoin(IEnumerable<NamedSpace> spaces) =>
        spaces.All(space =>
            space.Space.Dimensions.All(dimension =>
                PerMemberKeys.Contains(dimension.Path.Split('.', '[')[0])
            )
            && SearchSubject.ConfigOf(space.Space) is { StartFrom: null } config
            // The mean of several quantile predictions is not a quantile.
            && config.Task is not TableTask
            && !config.Outputs.Any(output => output.Loss.Kind is LossKind.Quantile)
            // Members are selected by their unweighted errors.
            && config.Outputs.All(output => output.SampleWeight is null)
        );

    /// <summary>Writes the configuration of one trial, or of an ensemble that averages several.</summary>
    /// <param name="chosen">The trials with their search spaces and ensemble weights.</param>
    /// <param name="parts">The cross-validation settings as YAML, or null to keep the trials' settings.</param>
    /// <param name="fixesLength">False keeps early stopping, from which the final run derives the length for all rows.</param>
    public static string Write(
        IReadOnlyList<(NamedSpace Space, SearchTrial Trial, int Weight)> chosen,
        string? parts = null,
        bool fixesLength = true
    )
    {
        var roots = chosen
            .Select(one =>
                FixTrainingLength(
                    ReadNode(one.Space.Space.Write(one.Trial.Values)),
                    fixesLength ? one.Trial.BestIteration : 0
                )
            )
            .ToList();
        var root = roots[0];
        if (parts is not null)
            root = (MappingNode)DocumentWriter.Put(root, Parts, ReadNode(parts));
        if (chosen.Count == 1)
            return DocumentWriter.Write(root);
        var members = new SequenceNode(
            1,
            1,
            [
                .. roots.Select(
                    (member, i) =>
                        (DocumentNode)
                            new MappingNode(
                                1,
                                1,
                                [
                                    Key("weight", Number(chosen[i].Weight)),
                                    .. member.Entries.Where(entry =>
                                        PerMemberKeys.Contains(entry.Key.Text)
                                    ),
                                ]
                            )
                ),
            ]
        );
        return DocumentWriter.Write(
            new MappingNode(
                1,
                1,
                [
                    .. root.Entries.Where(entry => !PerMemberKeys.Contains(entry.Key.Text)),
                    Key("model_type", new ScalarNode(1, 1, "ensemble", Quoted: false)),
                    Key("members", members),
                ]
            )
        );
    }

    /// <summary>Fixes the training length at the mean best iteration, since the final run trains on all rows and has none left for early stopping.</summary>
    private static MappingNode FixTrainingLength(DocumentNode root, double length)
    {
        if (length <= 0)
            return (MappingNode)root;
        var isTrees = ((MappingNode)root).Find("trees") is not null;
        var (key, stops) = isTrees
            ? ("trees", "early_stopping_rounds")
            : ("trainer", "early_stopping");
        root = DocumentWriter.Put(
            root,
            isTrees ? "trees.num_iterations" : "trainer.epochs",
            Number((int)Math.Max(1, Math.Round(length)))
        );
        var section = (MappingNode)((MappingNode)root).Find(key)!;
        return (MappingNode)
            DocumentWriter.Put(
                root,
                key,
                section with
                {
                    Entries = [.. section.Entries.Where(entry => entry.Key.Text != stops)],
                }
            );
    }

    private static DocumentNode ReadNode(string yaml)
    {
        var limits = new DocumentLimits();
        return DocumentReader.Read(yaml, limits, new DocumentParseContext(limits))!;
    }

    private static KeyValuePair<ScalarNode, DocumentNode> Key(string name, DocumentNode value) =>
        new(new ScalarNode(1, 1, name, Quoted: false), value);

    private static ScalarNode Number(int value) =>
        new(1, 1, value.ToString(CultureInfo.InvariantCulture), Quoted: false);
}

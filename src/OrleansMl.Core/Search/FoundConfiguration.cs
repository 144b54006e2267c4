using System.Globalization;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Search;

/// <summary>Writes what a search found as a configuration that trains as it is.</summary>
internal static class FoundConfiguration
{
    private const string Parts = "cross_validation";

    /// <summary>Keys that each member of an ensemble has for itself.</summary>
    private static readonly string[] Own = ["model_type", "trees", "combiner", "trainer"];

    /// <summary>Whether trials of these spaces differ in nothing that models of an ensemble share. Fine-tuned models form no ensemble.</summary>
    public static bool CanJoin(IEnumerable<NamedSpace> spaces) =>
        spaces.All(space =>
            space.Space.Dimensions.All(dimension => Own.Contains(dimension.Path.Split('.', '[')[0]))
            && SearchSubject.ConfigOf(space.Space) is { StartFrom: null } config
            // The mean of several quantiles is none.
            && !config.Outputs.Any(output => output.Loss.Kind is LossKind.Quantile)
        );

    /// <summary>The configuration of one trial, or of several whose answers are averaged.</summary>
    /// <param name="chosen">The trials with their spaces, and how much each counts.</param>
    /// <param name="parts">How it is judged, YAML; null: as the trials were.</param>
    public static string Write(
        IReadOnlyList<(NamedSpace Space, SearchTrial Trial, int Weight)> chosen,
        string? parts = null
    )
    {
        var roots = chosen
            .Select(one =>
                Settle(ReadNode(one.Space.Space.Write(one.Trial.Values)), one.Trial.BestIteration)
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
                                    .. member.Entries.Where(entry => Own.Contains(entry.Key.Text)),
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
                    .. root.Entries.Where(entry => !Own.Contains(entry.Key.Text)),
                    Key("model_type", new ScalarNode(1, 1, "ensemble", Quoted: false)),
                    Key("members", members),
                ]
            )
        );
    }

    /// <summary>As long as was enough on average: all rows are learnt from now, and none is left to tell when to stop.</summary>
    private static MappingNode Settle(DocumentNode root, double length)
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
        return DocumentReader.Read(yaml, limits, new DocumentReading(limits))!;
    }

    private static KeyValuePair<ScalarNode, DocumentNode> Key(string name, DocumentNode value) =>
        new(new ScalarNode(1, 1, name, Quoted: false), value);

    private static ScalarNode Number(int value) =>
        new(1, 1, value.ToString(CultureInfo.InvariantCulture), Quoted: false);
}

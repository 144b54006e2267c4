using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;

namespace OrleansMl.Core.Training.Increments;

/// <summary>Gives an update the model type and inputs of its start version, so that the result of a search can be updated without knowing it.</summary>
internal static class InheritedModelType
{
    private const string Inputs = "input_features";

    private static readonly string[] ModelKeys = ["members", "trees", "combiner", "trainer"];

    /// <summary>Returns whether a configuration leaves its model to the start version.</summary>
    public static bool AppliesTo(TrainingConfig config) =>
        config is { Rows: TrainingRowScope.New, StartFrom: not null }
        && (config.ChoosesModelType || !ModelKeys.Append("model_type").Any(config.HasKey));

    /// <summary>Returns the YAML of <paramref name="config"/> with the model that <paramref name="earlier"/> describes.</summary>
    public static string Apply(TrainingConfig config, TrainingConfig earlier)
    {
        var inherited = Describe(Read(earlier.Source)).Entries;
        if (inherited.Count == 0 && !config.ChoosesModelType)
            return config.Source;

        var root = Read(config.Source);
        // A search may have left columns out, and adding them would break the version's callers.
        if (root.Find(Inputs) is ScalarNode { Text: "all" })
            root = (MappingNode)
                DocumentWriter.Put(root, Inputs, Read(earlier.Source).Find(Inputs)!);

        var own = root.Entries.Where(entry => entry.Key.Text != "model_type").ToList();
        own.AddRange(
            inherited.Where(entry =>
                root.Find(entry.Key.Text) is null || entry.Key.Text == "model_type"
            )
        );
        return DocumentWriter.Write(root with { Entries = own });
    }

    /// <summary>Returns the YAML of a retraining on all rows, for an ensemble whose file does not describe its members.</summary>
    public static string Retrain(TrainingConfig config, TrainingConfig earlier)
    {
        var root = Read(
            FirstTraining.Of(config with { StartFrom = config.StartFrom! with { Fallback = null } })
        );
        DocumentNode retraining = root with
        {
            Entries = [.. root.Entries.Where(entry => entry.Key.Text != "cross_validation")],
        };
        if (!config.HasKey("members"))
        {
            retraining = DocumentWriter.Put(retraining, "model_type", Word("ensemble"));
            retraining = DocumentWriter.Put(
                retraining,
                "members",
                Read(earlier.Source).Find("members")!
            );
        }
        return DocumentWriter.Write(
            (MappingNode)DocumentWriter.Put(retraining, "refit", Word("true"))
        );
    }

    /// <summary>Keeps the keys of a model or member that its stored plan lacks. Its other settings suit only a first training.</summary>
    private static MappingNode Describe(MappingNode model)
    {
        List<KeyValuePair<ScalarNode, DocumentNode>> kept = [];
        foreach (var (key, value) in model.Entries)
        {
            var inherited = (key.Text, value) switch
            {
                ("weight", _) => value,
                ("model_type", ScalarNode { Text: "trees" or "ensemble" }) => value,
                ("members", SequenceNode members) => members with
                {
                    Items = [.. members.Items.Select(member => Describe((MappingNode)member))],
                },
                ("combiner", MappingNode combiner) when HasType(combiner, "kernel") => value,
                ("trainer", MappingNode trainer)
                    when HasType(trainer.Find("optimizer"), "newton") => value,
                _ => null,
            };
            if (inherited is not null)
                kept.Add(new(key, inherited));
        }
        return model with { Entries = kept };
    }

    private static bool HasType(DocumentNode? node, string type) =>
        ((node as MappingNode)?.Find("type") ?? node) is ScalarNode word && word.Text == type;

    private static ScalarNode Word(string text) => new(1, 1, text, Quoted: false);

    private static MappingNode Read(string yaml)
    {
        var limits = TrainingConfigLimits.Default;
        return (MappingNode)DocumentReader.Read(yaml, limits, new DocumentParseContext(limits))!;
    }
}

using OrleansMl.Contracts;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Flows;

/// <summary>Makes a flow of a training configuration that proved itself: its hyperparameters become the flow's parameters.</summary>
public static class TrainingFlowGenerator
{
    /// <summary>The configuration sections that hold hyperparameters.</summary>
    private static readonly string[] Sections = ["trainer", "trees"];

    /// <summary>Generates a flow that validates a dataset's new rows, trains on them and promotes the new version if it is better.</summary>
    /// <exception cref="InvalidInputException">The configuration can't be read.</exception>
    public static string Write(string configuration, string model, string dataset)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        var limits = new DocumentLimits();
        var reading = new DocumentParseContext(limits);
        if (
            DocumentReader.Read(configuration, limits, reading) is not MappingNode read
            || reading.Failed
        )
            throw new InvalidInputException("The training run's configuration could not be read.");
        // The configuration's own promotion rule would move the alias before the flow's comparison step.
        DocumentNode trained = read with
        {
            Entries = [.. read.Entries.Where(entry => entry.Key.Text != "promotion")],
        };
        List<KeyValuePair<ScalarNode, DocumentNode>> values = [];
        foreach (var (section, inner) in read.Entries)
        {
            if (!Sections.Contains(section.Text) || inner is not MappingNode turned)
                continue;
            foreach (var (key, value) in turned.Entries)
            {
                if (value is not ScalarNode { IsNull: false })
                    continue;
                var name = values.Exists(other => other.Key.Text == key.Text)
                    ? $"{section.Text}_{key.Text}"
                    : key.Text;
                values.Add(KeyValuePair.Create(Word(name), value));
                trained = DocumentWriter.Put(
                    trained,
                    $"{section.Text}.{key.Text}",
                    Word($"${{parameters.{name}}}")
                );
            }
        }
        trained = DocumentWriter.Put(trained, "model", Word(model));
        trained = DocumentWriter.Put(trained, "dataset", Word("${dataset}"));
        var steps = Map(
            (
                "check",
                Map(
                    ("do", Word("validate")),
                    ("with", Map(("dataset", Word("${dataset}")), ("mark", Word("true"))))
                )
            ),
            (
                "train",
                Map(
                    ("do", Word("train")),
                    ("after", new SequenceNode(1, 1, [Word("check")])),
                    ("with", trained)
                )
            ),
            ("champion", Map(("do", Word("promote")), ("with", PromotionOf(read))))
        );
        var triggers = new SequenceNode(1, 1, [Map(("dataset", Word(dataset)))]);
        return DocumentWriter.Write(
            values.Count == 0
                ? Map(("triggers", triggers), ("steps", steps))
                : Map(
                    ("triggers", triggers),
                    ("parameters", new MappingNode(1, 1, values)),
                    ("steps", steps)
                )
        );
    }

    /// <summary>Keeps the configuration's rules on warnings and reports: a comparison would favor a version with leakage, and knows nothing of attacks.</summary>
    private static MappingNode PromotionOf(MappingNode configuration)
    {
        DocumentNode[] rules =
        [
            .. (
                Find(Find(configuration, "promotion"), "when") is SequenceNode list
                    ? list.Items
                    : []
            ).Where(item =>
                item is ScalarNode rule
                && PromotionRule.TryParse(rule.Text, out var parsed, out _)
                && (parsed.TestsWarnings || parsed.TestsReports)
            ),
        ];
        (string, DocumentNode) model = ("model", Word("${train.version}"));
        return rules.Length == 0 ? Map(model) : Map(model, ("when", new SequenceNode(1, 1, rules)));

        static DocumentNode? Find(DocumentNode? node, string key) =>
            (node as MappingNode)?.Entries.FirstOrDefault(entry => entry.Key.Text == key).Value;
    }

    private static ScalarNode Word(string text) => new(1, 1, text, Quoted: false);

    private static MappingNode Map(params (string Key, DocumentNode Value)[] entries) =>
        new(1, 1, [.. entries.Select(entry => KeyValuePair.Create(Word(entry.Key), entry.Value))]);
}

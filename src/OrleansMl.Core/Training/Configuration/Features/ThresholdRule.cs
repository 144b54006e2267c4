using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>A decision threshold: a probability, <c>f1</c>, or a mapping with one tuning goal.</summary>
internal sealed class ThresholdRule : ValueRule
{
    private static readonly NumberRule Fixed = new(0, 1, aboveMinimum: true, belowMaximum: true);
    private static readonly ChoiceRule Metric = new("f1");
    private static readonly MappingRule Goal = Declarations.Of(typeof(ThresholdConfig));

    public override string Expected =>
        "a probability above 0 and below 1, f1, { recall: 0.9 }, { precision: 0.9 } or { false_positive_cost: 1, false_negative_cost: 10 }";

    public override string Summary =>
        "a probability above 0 and below 1, `f1`, or a mapping, see below";

    public override (string Suffix, MappingRule Rule)? Below => ("", Goal);

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node switch
        {
            ScalarNode { Number: > 0 and < 1 } scalar => new ThresholdConfig
            {
                Value = scalar.Number,
            },
            ScalarNode { Text: "f1" } => new ThresholdConfig { Maximize = "f1" },
            MappingNode => ReadGoal(node, path, reading),
            _ => Mismatch(node, path, reading),
        };

    public override JsonObject ToJsonSchema() =>
        new()
        {
            ["oneOf"] = new JsonArray(
                Fixed.ToJsonSchema(),
                Metric.ToJsonSchema(),
                Goal.ToJsonSchema()
            ),
        };

    private static ThresholdConfig? ReadGoal(
        DocumentNode node,
        string path,
        DocumentParseContext reading
    )
    {
        if (Goal.Read(node, path, reading) is not ThresholdConfig config)
            return null;

        object?[] goals =
        [
            config.Value,
            config.Maximize,
            config.Recall,
            config.Precision,
            config.FalsePositiveCost ?? config.FalseNegativeCost,
        ];
        var given = goals.Count(goal => goal is not null);
        if (given == 1)
            return config;

        reading.Report(
            node,
            path,
            $"expected exactly one way to choose the threshold, got {given}. Set one of 'value', 'maximize', 'recall' and 'precision'. Alternatively, set 'false_positive_cost', 'false_negative_cost' or both."
        );
        return null;
    }
}

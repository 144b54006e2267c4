using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Reads class weights: a keyword, or a mapping of labels to weights.</summary>
internal sealed class ClassWeightsRule(string labels, int max) : ValueRule
{
    private static readonly ChoiceRule Words = new("none", "balanced");
    private readonly MapRule _given = new(labels, new NumberRule(0, 1_000_000), max);

    public override string Expected => $"{Words.Expected}, or {_given.Expected}";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node switch
        {
            ScalarNode => Words.Read(node, path, reading) is string word
                ? new ClassWeights
                {
                    Weighting = word == "none" ? ClassWeighting.None : ClassWeighting.Balanced,
                }
                : null,
            MappingNode => _given.Read(node, path, reading)
                is IReadOnlyDictionary<string, object> given
                ? new ClassWeights
                {
                    Weighting = ClassWeighting.Given,
                    Given = given.ToDictionary(
                        weight => weight.Key,
                        weight => (double)weight.Value
                    ),
                }
                : null,
            _ => Mismatch(node, path, reading),
        };

    public override JsonObject ToJsonSchema() =>
        new() { ["oneOf"] = new JsonArray(Words.ToJsonSchema(), _given.ToJsonSchema()) };
}

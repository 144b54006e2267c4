using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Reads the inputs: a list, <c>all</c>, or a mapping that names the columns to exclude.</summary>
internal sealed class InputsRule : ValueRule
{
    public const int MaxInputs = 1_000;

    private const string AllColumns = "all";

    private static readonly ListRule List = new(
        Declarations.Of(typeof(InputFeatureConfig)),
        1,
        MaxInputs
    );

    private static readonly MappingRule All = Declarations.Of(typeof(InputsConfig));

    public override string Expected =>
        $"{AllColumns}, {{ except: [columns], text: true }} to exclude columns and include free text, or a list such as [{{ name: age, type: number }}]";

    public override string Summary =>
        "`all`, `{ except: [columns], text: true }`, or a list of mappings, see below";

    public override (string Suffix, MappingRule Rule)? Below => List.Below;

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading) =>
        node switch
        {
            SequenceNode => List.Read(node, path, reading) is IReadOnlyList<object> features
                ? new InputsConfig
                {
                    Listed = [.. features.Cast<InputFeatureConfig>()],
                    Except = null,
                }
                : null,
            MappingNode => All.Read(node, path, reading),
            ScalarNode { IsText: true, Text: AllColumns } => new InputsConfig(),
            _ => Mismatch(node, path, reading),
        };

    public override JsonObject ToJsonSchema() =>
        new()
        {
            ["oneOf"] = new JsonArray(
                new ChoiceRule(AllColumns).ToJsonSchema(),
                All.ToJsonSchema(),
                List.ToJsonSchema()
            ),
        };
}

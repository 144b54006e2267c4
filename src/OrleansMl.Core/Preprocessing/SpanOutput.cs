using System.Text.Json.Serialization;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Core.Preprocessing;

/// <summary>An output with a text's entities, as the JSON of <see cref="Updates.Tasks.SpanText"/>. Long texts are read in windows.</summary>
/// <param name="Name">The output's name in responses.</param>
/// <param name="Input">The text input.</param>
/// <param name="Tensor">The graph's logits, rows × tokens × tags.</param>
/// <param name="Tags">The tags, in the order of the logits.</param>
public sealed record SpanOutput(
    string Name,
    string Input,
    string Tensor,
    IReadOnlyList<string> Tags
) : OutputPostprocessing(Name, Input, Tensor)
{
    /// <summary>The name that imports and training give to <see cref="OutputPostprocessing.Tensor"/>.</summary>
    public const string Logits = "token_logits";

    /// <summary>The name of an imported token classifier's output.</summary>
    public const string Entities = "entities";

    /// <inheritdoc cref="TokenEncoding.JoinsCompounds"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool JoinsCompounds { get; init; }

    /// <inheritdoc/>
    public override bool Fits(InputPreprocessing input, IReadOnlyList<long> shape) =>
        input is TextInput
        && shape is [_, _, > 0 and var tags]
        && tags == Tags.Count
        && Tags.All(tag => tag is not null);
}

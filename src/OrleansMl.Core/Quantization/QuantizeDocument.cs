using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Quantization;

/// <summary>A request to register an INT8 version of a model.</summary>
public sealed record QuantizeDocument : IUsesResources
{
    /// <summary>The task's kind.</summary>
    public const string Kind = "quantize";

    /// <summary>The original.</summary>
    [Key("The version to quantize. A name alone means the champion, or else the latest version.")]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public required string Model { get; init; }

    /// <summary>The labeled rows.</summary>
    [Key("The dataset on which both versions are scored.", Unset = "the model's training dataset")]
    [Text(DocumentTexts.Dataset, 112, DocumentTexts.DatasetPattern)]
    public string? Dataset { get; init; }

    /// <summary>The split to score.</summary>
    [Key("The split to score. The value 'all' selects every row.")]
    [Words("test", "validation", "all")]
    public string Split { get; init; } = "test";

    /// <summary>Promotion rules; null if there are none.</summary>
    [Key(
        "Conditions under which the INT8 version becomes the champion, such as 'accuracy >= champion.accuracy - 0.01'.",
        Unset = "it is not promoted"
    )]
    [Form(typeof(PromotionRulesRule))]
    public IReadOnlyList<string>? When { get; init; }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        yield return ResourceUse.Store(ResourceKind.Model, Model.Split('@')[0]);
        yield return ResourceUse.Read(ResourceKind.Model, Model);
        if (Dataset is { } dataset)
            yield return ResourceUse.Read(ResourceKind.Dataset, dataset);
    }

    /// <inheritdoc/>
    /// <remarks>The first input is the original. If there are more, the last is the scored dataset.</remarks>
    public IEnumerable<ResourceUse> GetImplicitUses(IReadOnlyList<string> inputs) =>
        inputs is [_, .., var rows]
            ? [ResourceUse.Read(ResourceKind.Dataset, rows["data/".Length..])]
            : [];
}

using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Screening;

/// <summary>A request to rank the rows of a dataset version by how likely they are mislabeled or poisoned.</summary>
public sealed record ScreeningDocument : IUsesResources
{
    /// <summary>The task type.</summary>
    public const string Kind = "screen";

    /// <summary>The dataset.</summary>
    [Key("The dataset. If no version is given, the latest version is used.")]
    [Text(DocumentTexts.Dataset, 112, DocumentTexts.DatasetPattern)]
    public required string Dataset { get; init; }

    /// <summary>The label column.</summary>
    [Key("The column with the class labels.")]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public required string Target { get; init; }

    /// <summary>Columns that are not inputs.</summary>
    [Key("Columns to ignore, such as copies of the label.", Unset = "none")]
    [Count(0, 10_000)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Except { get; init; } = [];

    /// <summary>The pretrained encoder.</summary>
    [Key(
        "A registered pretrained encoder for the image files or the free text. The labels are judged on its embeddings.",
        Unset = "none"
    )]
    [Text(ConfigTexts.Encoder, ConfigTexts.EncoderLength, ConfigTexts.EncoderPattern)]
    public string? Encoder { get; init; }

    /// <summary>The lowest score that is flagged.</summary>
    [Key(
        "Flag a row as suspect when its score reaches this threshold.",
        Unset = "chosen automatically, to flag as many rows as possible with an estimated precision of two thirds"
    )]
    [Range(0, 1, Above = true)]
    public double? MinScore { get; init; }

    /// <summary>The dataset that receives the remaining rows.</summary>
    [Key(
        "Save a cleaned copy of the dataset under this name. The copy omits poisoned rows and the training rows that are flagged as mislabeled.",
        Unset = "nothing is saved"
    )]
    [Text(DocumentTexts.Resource, ResourceName.MaxLength, DocumentTexts.ResourcePattern)]
    public string? SaveAs { get; init; }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        yield return ResourceUse.Read(ResourceKind.Dataset, Dataset);
        if (Encoder is { } encoder)
            yield return ResourceUse.Read(ResourceKind.Model, encoder);
        if (SaveAs is { } name)
            yield return ResourceUse.Store(ResourceKind.Dataset, name);
    }
}

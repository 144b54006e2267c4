using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Features;

/// <summary>A request to build a training set by a point-in-time join of a dataset with feature views.</summary>
public sealed record TrainingSetDocument : IUsesResources
{
    public const int MaxViews = 100;

    /// <summary>The dataset that supplies the rows.</summary>
    [Key("The dataset whose rows are joined with features.")]
    [Text(DocumentTexts.Dataset, DocumentTexts.ReferenceLength, DocumentTexts.DatasetPattern)]
    public required DatasetReference Dataset { get; init; }

    /// <summary>The timestamp column for the point-in-time join.</summary>
    [Key(
        "The dataset's timestamp column for the point-in-time join. Each row gets only the feature values that were available at its timestamp.",
        Unset = "none; required if any feature changes over time"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Time { get; init; }

    /// <summary>The features to join.</summary>
    [Key("The features to join to the rows.")]
    [Form(typeof(ShortListRule), typeof(FeatureSelection), 1, MaxViews)]
    public required IReadOnlyList<FeatureSelection> Features { get; init; }

    /// <summary>The output dataset's name.</summary>
    [Key("The output dataset. The joined rows are saved as its next version.")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public required string Output { get; init; }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() =>
        [
            ResourceUse.Store(ResourceKind.Dataset, Output),
            ResourceUse.Read(ResourceKind.Dataset, Dataset.Name),
            .. Features.Select(selection =>
                ResourceUse.Read(ResourceKind.FeatureView, selection.View)
            ),
        ];
}

using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Labeling.Documents;

/// <summary>The request to label a dataset version and store the result.</summary>
public record LabelTaskDocument : IUsesResources
{
    /// <summary>The labeling.</summary>
    [Key("The labeling definition to use.")]
    [Text(
        "a labeling: name or name@version",
        DocumentTexts.ReferenceLength,
        DocumentTexts.DatasetPattern
    )]
    public required string Labeling { get; init; }

    /// <summary>The dataset version to label.</summary>
    [Key(
        "The dataset version whose rows are labeled.",
        Unset = "the dataset named in the labeling definition"
    )]
    [Text(DocumentTexts.Dataset, DocumentTexts.ReferenceLength, DocumentTexts.DatasetPattern)]
    public DatasetReference? Dataset { get; init; }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        // The task writes the labeling's cached votes and its output, so it runs in the labeling's project.
        yield return ResourceUse.Change(ResourceKind.Labeling, Labeling);
        if (Dataset is { } dataset)
            yield return ResourceUse.Read(ResourceKind.Dataset, dataset.Name);
    }
}

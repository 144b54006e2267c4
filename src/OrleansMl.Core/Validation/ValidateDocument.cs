using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Validation;

/// <summary>A request to validate the new rows of a dataset version.</summary>
public sealed record ValidateDocument : IUsesResources
{
    /// <summary>The dataset version to validate.</summary>
    [Key(
        "The dataset whose new rows are validated. If no version is given, the latest version is used."
    )]
    [Text(DocumentTexts.Dataset, 112, DocumentTexts.DatasetPattern)]
    public required string Dataset { get; init; }

    /// <summary>The reference dataset version.</summary>
    [Key(
        "The reference dataset version to compare with.",
        Unset = "the previous version, skipping blocked ones"
    )]
    [Text(DocumentTexts.Dataset, 112, DocumentTexts.DatasetPattern)]
    public string? Against { get; init; }

    /// <summary>The expectations to check.</summary>
    [Key("The expectations that the rows must meet.", Unset = "the dataset's stored expectations")]
    public DataExpectations? Expect { get; init; }

    /// <summary>Whether a blocking anomaly marks the version as blocked.</summary>
    [Key(
        "Whether a blocking anomaly marks the dataset version as blocked. A blocked version is skipped when someone requests the latest data."
    )]
    public bool Mark { get; init; }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        yield return Mark
            ? ResourceUse.Change(ResourceKind.Dataset, Dataset)
            : ResourceUse.Read(ResourceKind.Dataset, Dataset);
        if (Against is { } against)
            yield return ResourceUse.Read(ResourceKind.Dataset, against);
    }
}

using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Comparisons;

/// <summary>A request to evaluate a model and compare it with another on the same rows.</summary>
public record EvaluateDocument : IUsesResources
{
    /// <summary>The <see cref="Split"/> that selects the rows which were appended after the versions were trained.</summary>
    public const string NewRows = "new";

    /// <summary>The model version to evaluate.</summary>
    [Key("The model version to evaluate, selected by number, by alias or with 'latest'.")]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public required string Model { get; init; }

    /// <summary>The model version to compare with.</summary>
    [Key(
        "The model version to compare with. By default, a promotion compares with the version that it would replace.",
        Unset = "the champion, if there is one"
    )]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public string? Against { get; init; }

    /// <summary>The evaluation dataset.</summary>
    [Key(
        "The dataset on which both models are evaluated. Promotion conditions that refer to a model report also use this dataset. If you omit this key, those conditions use the same rows as the newest report.",
        Unset = "the model's training dataset"
    )]
    [Text(DocumentTexts.Dataset, 112, DocumentTexts.DatasetPattern)]
    public string? Dataset { get; init; }

    /// <summary>The split to evaluate on.</summary>
    [Key(
        "The split to evaluate. The value 'all' selects every row, and 'new' the rows that were appended after both versions were trained. A promotion leaves out the rows that either version has seen."
    )]
    [Words("test", "validation", "train", "all", NewRows)]
    public string Split { get; init; } = "test";

    /// <summary>Subsets of rows that are evaluated separately.</summary>
    [Key(
        "Subsets of rows that are evaluated separately. Each entry maps a slice name to a SQL condition or a column. A column produces one slice per distinct value.",
        Unset = "none"
    )]
    [Text("a SQL condition or a column name", 1_000)]
    [Count(1, 50, Keys = "names")]
    public IReadOnlyDictionary<string, string> Slices { get; init; } =
        new Dictionary<string, string>();

    /// <inheritdoc/>
    public virtual IEnumerable<ResourceUse> GetUses()
    {
        if (Dataset is { } dataset)
            yield return ResourceUse.Read(ResourceKind.Dataset, dataset);
        yield return ResourceUse.Read(ResourceKind.Model, Model);
        if (Against is { } against)
            yield return ResourceUse.Read(ResourceKind.Model, against);
    }

    /// <inheritdoc/>
    /// <remarks>The last input is the evaluated dataset, by default the one that the model was trained on.</remarks>
    public virtual IEnumerable<ResourceUse> GetImplicitUses(IReadOnlyList<string> inputs) =>
        inputs is [.., var rows]
            ? [ResourceUse.Read(ResourceKind.Dataset, rows["data/".Length..])]
            : [];
}

using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Datasets.Origins;

/// <summary>The features that a training set or training run requests from a view.</summary>
public sealed record FeatureSelection
{
    internal const string Reference = "a feature view: name or name@version";
    internal const int ReferenceLength = 112;
    internal const string ReferencePattern = "^[a-z0-9][a-z0-9._-]{0,99}(@[1-9][0-9]{0,8})?$";

    /// <summary>The feature view reference.</summary>
    [Key("The feature view. If no version is given, the newest version is used.")]
    [Text(Reference, ReferenceLength, ReferencePattern)]
    public required string View { get; init; }

    /// <summary>The features to include.</summary>
    [Key("The features to take from the view.", Unset = "all")]
    [Count(1, 1_000)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The dataset columns that hold the entity keys.</summary>
    [Key(
        "The dataset columns that hold the view's entity keys, in the same order as the keys. Needed only if the column names differ from the key names.",
        Unset = "the view's key names"
    )]
    [Count(1, 10)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>The prefix added to the feature names.</summary>
    [Key("Prefix for the feature names.", Unset = "none")]
    [Text("a string of 1 to 50 characters", 50)]
    public string Prefix { get; init; } = "";
}

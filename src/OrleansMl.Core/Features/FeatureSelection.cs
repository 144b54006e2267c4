using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Features;

/// <summary>Features that a training set or a training asks for.</summary>
public sealed record FeatureSelection
{
    internal const string Reference = "a feature view: name or name@version";
    internal const int ReferenceLength = 112;
    internal const string ReferencePattern = "^[a-z0-9][a-z0-9._-]{0,99}(@[1-9][0-9]{0,8})?$";

    /// <summary>The view.</summary>
    [Key("The feature view. If no version is given, the newest version is used.")]
    [Text(Reference, ReferenceLength, ReferencePattern)]
    public required string View { get; init; }

    /// <summary>Which features.</summary>
    [Key("The features to take from the view.", Unset = "all")]
    [Count(1, 1_000)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>Where the keys are.</summary>
    [Key(
        "The dataset columns that hold the view's entity keys, in the same order as the keys. Needed only if the column names differ from the key names.",
        Unset = "the view's key names"
    )]
    [Count(1, 10)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>Put before their names.</summary>
    [Key("Prefix for the feature names.", Unset = "none")]
    [Text("a string of 1 to 50 characters", 50)]
    public string Prefix { get; init; } = "";
}

using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>A recommender, which scores items by their popularity and by their similarity to a user's history. It holds nothing per user.</summary>
/// <param name="User">The user column.</param>
/// <param name="Time">The time column; null if the events have no order.</param>
public sealed record RecommendationPlan(string User, string? Time) : TaskPlan
{
    /// <summary>The input and the feature with the events of interest, as JSON: <c>[[item, time], …]</c>.</summary>
    public const string HistoryInput = "history";

    /// <summary>The input and the feature with all events, with or without interest, in the same format.</summary>
    public const string SeenInput = "seen";

    /// <summary>The input with the number of items to return.</summary>
    public const string TopInput = "top";

    /// <summary>The input with a JSON array of items to leave out.</summary>
    public const string ExcludeInput = "exclude";

    /// <summary>The input with a JSON array of the only items to choose from.</summary>
    public const string CandidatesInput = "candidates";

    /// <summary>The input that says whether the user's own items may be returned.</summary>
    public const string RepeatsInput = "repeats";

    public const int DefaultTop = 10;
    public const int MaxTop = 1_000;

    /// <summary>Whether the item column holds integers, which responses then return as numbers.</summary>
    public bool HasIntegerItems { get; init; }

    /// <summary>The configured value; null lets the events decide.</summary>
    public bool? Repeats { get; init; }

    public InterestCondition? Interest { get; init; }

    /// <summary>The feature view with the users' events, as <c>name@version</c>; null if callers send them.</summary>
    public string? History { get; init; }

    /// <summary>The results of training; null before it.</summary>
    public RecommenderFit? Fit { get; init; }

    internal override TableTask Descriptor =>
        (TableTask)TaskRegistry.Get(FeatureType.Recommendation);

    /// <summary>Returns the name of the output with the number of events that a list is based on.</summary>
    public static string EventsOutput(string output) => $"{output}_events";

    /// <inheritdoc/>
    public override string GroupColumn() => User;

    /// <inheritdoc/>
    public override TaskCodec CreateCodec(HeadPlan head) =>
        new RecommendationCodec(
            head.Name,
            HasIntegerItems,
            Fit?.Repeats ?? false,
            HasSeenInput: Interest is not null
        )
        {
            HasRejections = Fit?.HasRejections,
        };

    internal override ModelSignature Describe(HeadPlan head, IReadOnlyList<TensorSignature> inputs)
    {
        var signature = CreateCodec(head).DescribeCalls();
        return signature with
        {
            Inputs = [.. signature.Inputs.Select(WithFeature)],
            Outputs = [Output(head, "BYTES"), .. signature.Outputs.Skip(1)],
        };
    }

    private TensorSignature WithFeature(TensorSignature input) =>
        History is null || input.Optional
            ? input
            : input with
            {
                Feature = new FeatureOrigin
                {
                    View = History,
                    Name = input.Name,
                    Keys = [User],
                    OwnEventTime = Time,
                },
            };
}

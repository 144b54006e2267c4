using OrleansMl.Client.Serving;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Cli.Serving;

/// <summary>Labeled examples and the requests that predict them.</summary>
internal interface IEvaluationSource
{
    /// <summary>The number of examples so far that the model could not predict.</summary>
    long Unanswered => 0;

    /// <summary>The reason for the first failed prediction, or null if none failed.</summary>
    string? FirstReason => null;

    /// <summary>How the examples got their features; null: the model uses no feature view.</summary>
    FeatureJoinSummary? Features => null;

    /// <summary>The columns in which missing values were imputed so far.</summary>
    IReadOnlyList<ImputedColumn> Imputed => [];

    /// <summary>The categories so far that were not seen in training; null if the examples have no categories.</summary>
    UnseenCategoryCounter? Unseen => null;

    /// <summary>What the server decided while it read the examples, as sentences.</summary>
    IReadOnlyList<string> Reading => [];

    /// <summary>Predicts every example, batch by batch.</summary>
    IAsyncEnumerable<ScoredExample> PredictAsync(
        ModelClient model,
        ModelSignature signature,
        ScoredOutput output,
        CancellationToken cancellationToken
    );
}

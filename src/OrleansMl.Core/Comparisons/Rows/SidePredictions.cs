using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Comparisons.Rows;

/// <summary>One version's predictions for some rows, and what was noticed about their inputs.</summary>
internal sealed class SidePredictions
{
    public List<Part> Parts { get; init; } = [];

    /// <summary>How the rows got the version's features; null if it uses no feature view.</summary>
    public FeatureJoinSummary? Features { get; set; }

    /// <summary>The columns in which missing values were imputed; null if there are none.</summary>
    public IReadOnlyList<ImputedColumn>? Imputed { get; set; }

    /// <summary>The number of rows that the version cannot score.</summary>
    public long RejectedRows { get; set; }

    public string? FirstRejection { get; set; }

    /// <summary>Whether any prediction is that of the version's judged fit.</summary>
    public bool HasUsedJudged { get; set; }

    /// <summary>Adds the predictions for a batch that begins at an offset.</summary>
    public void Add(PredictedBatch batch, int offset)
    {
        if (batch.Rows.Length > 0)
            Parts.Add(new(Array.ConvertAll(batch.Rows, row => offset + row), batch.Outputs));
        if (batch.Imputed.Count > 0)
            Imputed = Imputations.Add(Imputed ?? [], batch.Imputed);
        RejectedRows += batch.Refused.Count;
        FirstRejection ??= batch.Refused is [var first, ..] ? first.Text : null;
    }

    /// <summary>Adds what was noticed about later rows, without their predictions.</summary>
    public void AddNotes(SidePredictions later)
    {
        Features = FeatureJoinSummary.Combine(Features, later.Features);
        if (later.Imputed is not null)
            Imputed = Imputations.Combine(Imputed ?? [], later.Imputed);
        RejectedRows += later.RejectedRows;
        FirstRejection ??= later.FirstRejection;
        HasUsedJudged |= later.HasUsedJudged;
    }

    /// <summary>The outputs of one call of the model.</summary>
    internal sealed record Part(int[] Rows, IReadOnlyList<InferenceTensor> Outputs);
}

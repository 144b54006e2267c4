using System.Text.Json;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Retraining;

/// <summary>The columns of the user's own latest training. Rows that were served without one of them would teach the model to ignore it.</summary>
public sealed record TrainedSchema
{
    /// <summary>The version that the training created.</summary>
    public int Version { get; init; }

    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The columns that the predictions of earlier versions lack.</summary>
    public IReadOnlyList<string> Added { get; init; } = [];

    /// <summary>Returns the schema after another training.</summary>
    public TrainedSchema Replace(RetrainedTask task, RetrainingPolicy policy) =>
        new()
        {
            Version = task.Version.Id.Version,
            Columns = [.. task.Columns],
            Added =
                Columns.Count == 0
                    ? []
                    : [.. task.Columns.Except(Columns).Except(KeptColumns.Of(policy))],
        };

    /// <summary>Checks whether a row was served without a column that the champion has gained.</summary>
    public bool IsOutdated(OutcomeRow row, RetrainedTask champion) =>
        row.Prediction.Version < Version
        && Added.Count > 0
        && Added
            .Intersect(champion.Columns)
            .Any(column =>
                !JsonElement.Parse(row.Prediction.Inputs!).TryGetProperty(column, out _)
            );
}

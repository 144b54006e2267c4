using OrleansMl.Core.Tracking;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.LoggedModels;

/// <summary>Logged models in MLflow's JSON.</summary>
internal static class LoggedModelJson
{
    private enum WireStatus
    {
        LoggedModelPending = LoggedModelStatus.Pending,
        LoggedModelReady = LoggedModelStatus.Ready,
        LoggedModelUploadFailed = LoggedModelStatus.Failed,
    }

    public static LoggedModelStatus ReadStatus(MlflowFields fields) =>
        (LoggedModelStatus)(
            fields.OptionalEnum<WireStatus>("status") ?? throw fields.Missing("status")
        );

    public static async Task<object> OfAsync(
        MlflowCall call,
        LoggedModel model,
        IEnumerable<TrackedMetric> metrics
    ) =>
        new
        {
            Info = new
            {
                ModelId = model.Id,
                ExperimentId = await call.Scope.DisplayIdAsync(model.ExperimentId),
                model.Name,
                CreationTimestampMs = model.CreatedAt,
                LastUpdatedTimestampMs = model.UpdatedAt,
                ArtifactUri = model.Location,
                Status = (WireStatus)model.Status,
                model.ModelType,
                model.SourceRunId,
                Tags = model.Tags.Sorted(),
            },
            Data = new { Params = model.Parameters.Sorted(), Metrics = metrics.ToList() },
        };
}

using OrleansMl.Core.Tracking;
using OrleansMl.Gateway.Experiments;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.Tracking;

/// <summary>Shapes experiments and runs as MLflow's messages, for <see cref="MlflowJson"/>.</summary>
internal static class TrackingJson
{
    /// <summary>Shapes an experiment, with its name and ID as the caller knows them.</summary>
    public static async ValueTask<object> OfAsync(Experiment experiment, TrackingScope scope) =>
        new
        {
            ExperimentId = await scope.DisplayIdAsync(experiment.Id),
            Name = scope.DisplayName(experiment.Name),
            experiment.ArtifactLocation,
            LifecycleStage = StageOf(experiment.IsDeleted),
            experiment.LastUpdateTime,
            experiment.CreationTime,
            Tags = experiment.Tags.OrderBy(tag => tag.Key, StringComparer.Ordinal).ToList(),
        };

    /// <summary>Shapes a run.</summary>
    public static async ValueTask<object> OfAsync(TrackedRun run, TrackingScope scope) =>
        new
        {
            Info = await OfAsync(run.Info, scope),
            Data = new
            {
                run.Metrics,
                run.Params,
                run.Tags,
            },
            Inputs = new
            {
                DatasetInputs = run
                    .Datasets.Select(input => new
                    {
                        input.Tags,
                        Dataset = new
                        {
                            input.Name,
                            input.Digest,
                            input.SourceType,
                            input.Source,
                            input.Schema,
                            input.Profile,
                        },
                    })
                    .ToList(),
                ModelInputs = run
                    .Models.Where(model => !model.IsOutput)
                    .Select(model => new { model.ModelId })
                    .ToList(),
            },
            Outputs = new
            {
                ModelOutputs = run
                    .Models.Where(model => model.IsOutput)
                    .Select(model => new { model.ModelId, model.Step })
                    .ToList(),
            },
        };

    /// <summary>Shapes a run's attributes.</summary>
    public static async ValueTask<object> OfAsync(TrackedRunInfo run, TrackingScope scope) =>
        new
        {
            RunId = run.Id,
            RunUuid = run.Id,
            RunName = run.Name,
            ExperimentId = await scope.DisplayIdAsync(run.ExperimentId),
            run.UserId,
            run.Status,
            run.StartTime,
            run.EndTime,
            run.ArtifactUri,
            LifecycleStage = StageOf(run.IsDeleted),
        };

    private static string StageOf(bool isDeleted) => isDeleted ? "deleted" : "active";
}

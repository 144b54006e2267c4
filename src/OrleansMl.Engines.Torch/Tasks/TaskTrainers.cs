using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.Tasks.Anomalies;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Recommendations;
using OrleansMl.Engines.Torch.Tasks.Anomalies;
using OrleansMl.Engines.Torch.Tasks.Forecasts;
using OrleansMl.Engines.Torch.Tasks.Recommendations;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Tasks;

/// <summary>Holds the trainer of each task that has its own, by the type of the task's plan.</summary>
internal static class TaskTrainers
{
    private static readonly Dictionary<Type, Factory> ByPlan = new([
        Entry<ForecastPlan, ForecastTrainer>(),
        Entry<AnomalyPlan, AnomalyTrainer>(),
        Entry<RecommendationPlan, RecommenderTrainer>(),
    ]);

    private delegate ITrainingAttempt Factory(
        AttemptContext context,
        TrainingPlan plan,
        CheckedTables tables
    );

    /// <summary>Creates the attempt of a plan's task; returns null if the plan's family trains the model.</summary>
    public static ITrainingAttempt? TryCreate(
        AttemptContext context,
        TrainingPlan plan,
        CheckedTables tables
    )
    {
        if (plan.Model.Heads[0].Task is not { } task || task.IsBoostedTrees())
            return null;

        return ByPlan.TryGetValue(task.GetType(), out var create)
            ? create(context, plan, tables)
            : throw new NotSupportedException(
                $"No trainer is registered for {task.GetType().Name}."
            );
    }

    private static KeyValuePair<Type, Factory> Entry<TPlan, TTrainer>()
        where TPlan : TaskPlan
        where TTrainer : ITaskTrainer => new(typeof(TPlan), TTrainer.Create);
}

using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Validation;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>
/// Runs the leakage and sanity checks of a finished training. The checks stream the dataset and keep only bounded samples, and their
/// result depends on nothing but the rows, the configuration and the scores.
/// </summary>
public static class LeakageChecks
{
    /// <summary>Returns the warnings; an empty list if the checks found nothing.</summary>
    /// <param name="job">The training's input.</param>
    /// <param name="plan">The training's plan.</param>
    /// <param name="evaluations">The model's scores.</param>
    /// <param name="pulse">Called between batches and between columns.</param>
    public static IReadOnlyList<TrainingWarning> Run(
        IDatasetReader reader,
        TrainingJob job,
        TrainingPlan plan,
        IReadOnlyList<Evaluation> evaluations,
        CancellationToken cancellationToken,
        Action? pulse = null
    ) => Scan(reader, job, plan, cancellationToken, pulse).With(evaluations);

    /// <summary>Does the part of <see cref="Run"/> that reads the rows, which needs no trained model.</summary>
    public static LeakageFindings Scan(
        IDatasetReader reader,
        TrainingJob job,
        TrainingPlan plan,
        CancellationToken cancellationToken,
        Action? pulse = null
    )
    {
        ArgumentNullException.ThrowIfNull(job);
        ArgumentNullException.ThrowIfNull(plan);
        var data = new CheckedData(reader, job, plan, () =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            pulse?.Invoke();
        });
        var bias = new BiasedSplitCheck(job.Dataset);
        var (sample, overlap) = TrainingRowScan.Run(data, bias);

        var leaks = TargetLeakageCheck.Run(data, sample);
        var ownLabels = OwnLabelCheck
            .Run(data)
            .Where(warning => leaks.All(leak => leak.Column != warning.Column));

        var isWeak = ProbabilisticLabels
            .FindAll(job.Dataset, plan.Model.Heads.Select(head => head.Column))
            .Any(labels => labels.HasFunctionRows);
        List<TrainingWarning> warnings =
        [
            .. bias.Run(),
            .. leaks,
            .. ownLabels,
            .. OverlapCheck.Run(data, overlap),
            .. data.TrustsSplit
                ? []
                : SplitWarnings.Of(plan, job.Dataset, data.KnownAt, columns =>
                    data.Read(columns.Select(data.Column))
                ),
        ];
        return new LeakageFindings(plan.Model, warnings, isWeak)
        {
            IsUpdate = plan.Update is not null,
        };
    }
}

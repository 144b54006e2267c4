using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Core.Training.Jobs;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>Runs the trainings of a replay, and describes their results as the registry would.</summary>
internal sealed class ReplayTrainer(
    BacktestJob backtest,
    IReplayEngine engine,
    RetrainingPolicy policy
)
{
    private int _trainings;

    /// <summary>Returns a version that stands for the rule.</summary>
    /// <inheritdoc cref="ReplayRule.Describe" path="/param"/>
    public ReplayVersion CreateRule(
        ReplayRule rule,
        int number,
        DatasetVersionId? rows,
        DateTimeOffset now
    ) =>
        new(engine, rule.Describe(number, rows, now), files: new(), directory: null)
        {
            Rule = rule,
        };

    /// <summary>Runs the first training.</summary>
    /// <exception cref="InvalidInputException">It fails, or outcomes cannot update its result.</exception>
    public ReplayVersion TrainFirst(DatasetManifest rows, int number, DateTimeOffset now) =>
        Train(
            CreateJob(backtest.Training.Config, rows) with
            {
                KeepsNumericIds = backtest.Training.KeepsNumericIds,
            },
            number,
            parent: null,
            now
        );

    /// <summary>Repeats the first training on other rows.</summary>
    /// <inheritdoc cref="TrainFirst" path="/exception"/>
    public ReplayVersion Retrain(
        RetrainedTask champion,
        DatasetManifest rows,
        string first,
        int number,
        DateTimeOffset now
    )
    {
        var job = CreateJob(
            CycleConfigs.OfTraining(champion, rows, first, refits: true, policy.CandidateInputs),
            rows,
            champion
        );
        try
        {
            engine.Plan(job);
        }
        catch (InvalidInputException)
        {
            job = CreateJob(
                CycleConfigs.OfTraining(
                    champion,
                    rows,
                    first,
                    refits: false,
                    policy.CandidateInputs
                ),
                rows,
                champion
            );
        }
        return Train(job, number, parent: null, now);
    }

    /// <summary>Trains a version that ignores its inputs.</summary>
    /// <inheritdoc cref="TrainFirst" path="/exception"/>
    public ReplayVersion TrainConstant(
        RetrainedTask champion,
        DatasetManifest rows,
        int number,
        DateTimeOffset now
    ) =>
        Train(
            CreateJob(CycleConfigs.OfConstant(champion, rows), rows, champion),
            number,
            parent: null,
            now
        );

    /// <summary>Updates a version with the rows that it has not learned.</summary>
    /// <param name="open">The young rows, or null.</param>
    /// <inheritdoc cref="TrainFirst" path="/exception"/>
    public ReplayVersion Update(
        RetrainedTask champion,
        ReplayVersion start,
        DatasetManifest rows,
        DatasetManifest? open,
        int number,
        DateTimeOffset now
    )
    {
        var config = TrainingConfigParser.Parse(
            CycleConfigs.OfUpdate(champion, rows, start.Snapshot.Id, open?.Id)
        );
        var yaml = InheritedModelType.AppliesTo(config)
            ? InheritedModelType.Apply(config, start.Task.Config)
            : config.Source;
        var job = CreateJob(yaml, rows, champion) with
        {
            Start = start.AsStart(),
            OpenRows = open is null ? null : new(open, ReplayShards.PathsOf(open)),
        };
        return Train(job, number, start.Snapshot.Id, now);
    }

    private TrainingJob CreateJob(string yaml, DatasetManifest rows, RetrainedTask? champion = null)
    {
        var config = StoredConfigs.Get(yaml);
        return backtest.OnSameSlot(backtest.Training) with
        {
            Config = yaml,
            OriginalConfig = null,
            Dataset = rows,
            ShardPaths = ReplayShards.PathsOf(rows),
            KeepsNumericIds =
                config.InputsExcept is not null
                && champion?.Version.Signature.Inputs.Any(RepeatedIds.IsNumeric) == true,
            ScratchDirectory = Path.Combine(
                backtest.ScratchDirectory,
                Invariant($"training-{++_trainings}")
            ),

            // None of these changes the model.
            Diagnoses = false,
            ChecksSanity = false,
            SkipsLeakageScan = true,
        };
    }

    private ReplayVersion Train(
        TrainingJob job,
        int number,
        ModelVersionId? parent,
        DateTimeOffset now
    )
    {
        try
        {
            var plan = engine.Plan(job);
            var outcome = engine.Train(job);
            var task = RetrainedTask.Of(Describe(job, plan, outcome, number, parent, now));
            return new(engine, task, outcome, job.ScratchDirectory);
        }
        catch (InvalidInputException)
        {
            engine.Delete(job.ScratchDirectory);
            throw;
        }
    }

    private ModelVersionSnapshot Describe(
        TrainingJob job,
        TrainingPlan plan,
        TrainingOutcome outcome,
        int number,
        ModelVersionId? parent,
        DateTimeOffset now
    )
    {
        var config = job.GetConfig();
        var file = ArtifactId.Of(BitConverter.GetBytes(number));
        return new()
        {
            Id = new(config.Model, number),
            Onnx = file,
            Weights = file,
            Signature = outcome.Signature!,
            Evaluations = outcome.Evaluations,
            Warnings = outcome.Warnings,
            CreatedAt = now,
            Judged = outcome.JudgedPath is ""
                ? null
                : new()
                {
                    Predictions = file,
                    Rows = engine.ReadJudged(outcome.JudgedPath).Rows.Length,
                    AsOf = now,
                },
            Lineage = new()
            {
                Dataset = job.Dataset.Id,
                Data = new()
                {
                    Source = job.Dataset.Id,
                    Time = config.Time ?? job.Dataset.Splits.Time,
                    Inputs =
                    [
                        .. outcome.Signature!.Inputs.Select(input => new InputSource
                        {
                            Input = input.Name,
                            Column = input.Column ?? input.Name,
                            Feature = input.Feature,
                        }),
                    ],
                },
                Run = new(Invariant($"backtest-{number}")),
                Config = job.Config,
                KeepsNumericIds = job.KeepsNumericIds,
                Parent = parent,
                Seen = TrainedRows.Of(plan, job.Dataset, job.Start?.Seen),
                OpenRows = plan.LearnsOpenRows ? job.OpenRows?.Dataset.Id : null,
            },
        };
    }
}

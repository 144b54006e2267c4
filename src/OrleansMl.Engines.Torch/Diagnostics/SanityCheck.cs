using OrleansMl.Contracts;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Schedules;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Diagnostics;

/// <summary>
/// Fits a model to a handful of rows with distinct inputs. A sound configuration memorizes them whatever their labels are, so a failure
/// points to the configuration and not to the data.
/// </summary>
/// <param name="plan">The plan of a single model.</param>
/// <param name="trainer">Fits models.</param>
internal sealed class SanityCheck(TrainingPlan plan, SplitTable train, ModelFitter trainer)
{
    private const int MaxRows = 12;
    private const int MaxCandidates = 1_000;
    private const int QuickSteps = 200;
    private const int MinSteps = 1_000;
    private const int MaxSteps = 3_000;

    /// <summary>Trees and penalized linear models need many rows, so they see copies of the handful.</summary>
    private const int MaxCopies = 2_000;

    /// <summary>The fraction of a constant prediction's squared error that may remain.</summary>
    private const double MaxError = 0.5;

    /// <summary>Returns the result in words, and whether training should continue.</summary>
    /// <exception cref="InvalidInputException">The loss diverged.</exception>
    public (bool Passed, string Summary) Run()
    {
        if (plan.Model.Predicting().Count == 0)
            return (true, "The sanity check was skipped: the model has no labels to fit.");

        var rows = ChooseRows();
        if (
            rows.Count < 2
            || Enumerable
                .Range(0, train.Targets.Count)
                .All(output => rows.Select(train.Targets[output].Read).Distinct().Count() == 1)
        )
            return (
                true,
                "The sanity check was skipped: it needs two training rows with different inputs and different labels, but found no such pair. This suggests a problem with the data."
            );

        var (error, effort) = Fit(rows);
        var measurement =
            $"{rows.Count} rows{effort}. Its error is {Math.Min(100 * error, 999):0}% of the error of a constant baseline";
        if (error <= MaxError)
            return (
                true,
                $"The sanity check passed: the model fits {measurement}. A model with this configuration can learn. If the full training run still does not learn, read that run's findings, then check the data."
            );

        var causes = plan.Family.Advice.FailedSanityCheck;
        return (
            false,
            $"The sanity check failed: the model cannot fit {measurement}. This points to the configuration, not the data. {causes}"
        );
    }

    private (double Error, string Effort) Fit(List<int> rows)
    {
        if (!plan.Family.Traits.TakesGradientSteps)
        {
            var copies = Math.Clamp(train.Rows, rows.Count, MaxCopies);
            return (
                Fit(
                    plan with
                    {
                        Model = plan.Model with { Trees = ScaleTrees(copies) },
                    },
                    rows,
                    copies
                ),
                ""
            );
        }

        var error = Fit(WithSteps(QuickSteps, rows.Count), rows, rows.Count);
        if (error <= MaxError)
            return (error, $" in {QuickSteps} steps");

        var steps = (int)
            Math.Clamp(new TrainingLength(train.Rows, plan.Trainer).TotalSteps, MinSteps, MaxSteps);
        return (Fit(WithSteps(steps, rows.Count), rows, rows.Count), $" in {steps:N0} steps");
    }

    private double Fit(TrainingPlan small, List<int> rows, int copies)
    {
        var table = TableLoader
            .Allocate(plan.Model, train.Split, copies)
            .WithProbabilities(train.ProbabilityWidths);
        foreach (var (source, target) in train.Stores.Zip(table.Stores))
        {
            for (var i = 0; i < copies; i++)
                source.CopyTo(rows[i % rows.Count], 1, target, i);
        }

        // Whatever holds a fine-tuned model to its earlier predictions would keep it from fitting the rows.
        var continuation = small.Continuation is { } start
            ? start with
            {
                Distillation = 0,
                Consolidation = 0,
            }
            : null;
        try
        {
            using var model = trainer.Fit(
                small with
                {
                    Continuation = continuation,
                    Workers = null,
                },
                table,
                table
            );
            var predictions = model.Predict(table, 0, rows.Count);
            var errors = table
                .Targets.Select(
                    (target, i) => Errors(plan.Model.Heads[i], target, predictions[i], rows.Count)
                )
                .Where(pair => pair.Constant > 0);
            return errors.Average(pair => pair.Model / pair.Constant);
        }
        catch (InvalidInputException error)
        {
            throw new InvalidInputException(
                $"The sanity check failed on {rows.Count} rows. {error.Message}",
                error
            );
        }
    }

    /// <summary>Returns the squared errors of the model and of the best constant prediction; for classes, of their probabilities.</summary>
    private static (double Model, double Constant) Errors(
        HeadPlan head,
        TargetColumn target,
        HeadPrediction prediction,
        int rows
    )
    {
        var width = prediction.Values.Length / rows;
        var model = 0.0;
        var constant = 0.0;
        for (var index = 0; index < width; index++)
        {
            var truths = Enumerable
                .Range(0, rows)
                .Select(row =>
                    (double)(
                        target is TargetColumn.Number number
                            ? number.Values[row][index]
                            : target.Read(row)
                    )
                )
                .ToArray();
            if (head.Type is FeatureType.Category)
                truths = Array.ConvertAll(truths, label => label == index ? 1.0 : 0.0);

            var mean = truths.Average();
            constant += truths.Sum(truth => Math.Pow(truth - mean, 2));
            model += truths
                .Select(
                    (truth, row) => Math.Pow(truth - prediction.Values[(row * width) + index], 2)
                )
                .Sum();
        }
        return (model, constant);
    }

    /// <summary>Chooses rows with distinct inputs, alternating between the classes, or between low and high numbers.</summary>
    private List<int> ChooseRows()
    {
        var count = Math.Min(train.Rows, MaxCandidates);
        var candidates = Enumerable
            .Range(0, count)
            .Select(i => (int)((long)i * train.Rows / count))
            .Select(row => (Row: row, Label: train.Targets[0].Read(row)))
            .ToList();
        var mean = candidates.Average(candidate => candidate.Label);
        var alternating = candidates
            .GroupBy(candidate =>
                train.Targets[0] is TargetColumn.Number
                    ? candidate.Label.CompareTo(mean)
                    : (int)candidate.Label
            )
            .SelectMany(group => group.Index())
            .OrderBy(candidate => candidate.Index)
            .Select(candidate => candidate.Item.Row);

        var inputs = InputSlice.Of(plan.Model, train);
        var capacity = Capacity(inputs);
        List<(int Row, float[][] Values)> chosen = [];
        foreach (var row in alternating.TakeWhile(_ => chosen.Count < capacity))
        {
            if (
                !chosen.Exists(other =>
                    inputs.Zip(other.Values).All(input => input.First.Matches(row, input.Second))
                )
            )
                chosen.Add((row, [.. inputs.Select(input => input.Read(row))]));
        }
        return chosen.ConvertAll(candidate => candidate.Row);
    }

    /// <summary>Returns how many rows with arbitrary labels the model can be expected to fit.</summary>
    private int Capacity(IReadOnlyList<InputSlice> inputs)
    {
        if (plan.Model.Trees is { } trees)
            return Math.Clamp(train.Rows / Math.Max(1, 2 * trees.MinDataInLeaf), 2, MaxRows);

        // Rows that differ in few dimensions take a network far longer to separate, and a linear model cannot.
        return Math.Clamp(inputs.Sum(input => input.Width) / 2, 2, MaxRows);
    }

    private TrainingPlan WithSteps(int steps, int rows) =>
        plan with
        {
            Trainer = plan.Trainer with
            {
                BatchSize = rows,
                Epochs = steps,
                MaxSteps = null,
                EarlyStopping = null,
                Augmentation = null,
                Schedule = plan.Trainer.Schedule with
                {
                    Kind = ScheduleKind.Constant,
                    WarmupSteps = Math.Min(plan.Trainer.Schedule.WarmupSteps, steps / 2),
                },
            },
        };

    /// <summary>Keeps the limits that count rows in proportion to the table. Monotone constraints rule out arbitrary labels on purpose.</summary>
    private TreesConfig? ScaleTrees(int rows)
    {
        if (plan.Model.Trees is not { } trees)
            return null;

        var scale = Math.Min(1, (double)rows / train.Rows);
        return trees with
        {
            MinDataInLeaf = (int)(trees.MinDataInLeaf * scale),
            MinDataPerGroup = 1,
            MinSumHessianInLeaf = trees.MinSumHessianInLeaf * scale,
            MinGainToSplit = trees.MinGainToSplit * scale,
            LambdaL1 = trees.LambdaL1 * scale,
            LambdaL2 = trees.LambdaL2 * scale,
            MonotoneConstraints = new Dictionary<string, int>(),
            EarlyStoppingRounds = null,
        };
    }
}

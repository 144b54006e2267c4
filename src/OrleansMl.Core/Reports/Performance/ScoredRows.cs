using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Reports.Performance.Slices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;
using OrleansMl.Core.Training.Tasks.Regression;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>A report's rows and predictions, scored by the same code as a training run's evaluation.</summary>
internal sealed class ScoredRows : ISlicedScores
{
    private static readonly string[] NeedProbabilities =
    [
        MetricNames.RocAuc,
        MetricNames.PrAuc,
        MetricNames.LogLoss,
    ];

    public ScoredRows(ReportContext context)
    {
        Context = context;
        All = [.. Enumerable.Range(0, context.Evaluated.Count)];
        Head = context.Plan?.Heads.FirstOrDefault(head => head.Name == context.Output);
        Errors = Array.ConvertAll(All, row => ErrorOf(Predicted[row], Targets[row]));
        Dependence = FindDependence(context, context.Evaluated);
        Baseline = FindBaseline(context);
        Overall = Accumulate(All);
        Metrics = Defined(Overall.Compute());
    }

    public ReportContext Context { get; }

    public string Items => "rows";

    /// <summary>The positions of all rows.</summary>
    public int[] All { get; }

    /// <summary>The output's plan; null for an imported model or an ensemble.</summary>
    public HeadPlan? Head { get; }

    /// <summary>The probability above which the positive class is predicted; null if the model predicts the most probable class.</summary>
    public double? Threshold =>
        Context
            .Version.Signature.Outputs.FirstOrDefault(output => output.Name == Context.Output)
            ?.Threshold?.Value;

    /// <summary>Each row's error: 0 or 1 for a class, otherwise the absolute error or the pinball loss.</summary>
    public double[] Errors { get; }

    public RowDependence Dependence { get; }

    public OutputBaseline Baseline { get; }

    /// <summary>The accumulator of all rows.</summary>
    public OutputMetrics Overall { get; }

    /// <summary>The metrics of all rows.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; }

    public double[] Targets => Context.Evaluated.Targets;

    public double[] Predicted => Context.Predictions.Values;

    /// <summary>The metric that corresponds to the mean of <see cref="Errors"/>.</summary>
    public string MainMetric =>
        Context switch
        {
            { IsClassification: true } => MetricNames.Accuracy,
            { Quantile: not null } => MetricNames.Pinball,
            _ => MetricNames.MeanAbsoluteError,
        };

    /// <summary>Formats a number for a sentence.</summary>
    public static string Format(double value) =>
        new Contracts.Reports.ReportCell(value, null).ToString();

    /// <summary>Formats an interval for a sentence or a table; null if there is none.</summary>
    public static string? Format(ConfidenceInterval? interval) =>
        interval is null ? null : $"{Format(interval.Low)} to {Format(interval.High)}";

    /// <summary>Returns <see cref="MainMetric"/> for some rows.</summary>
    public double MainScore(IEnumerable<int> rows)
    {
        var error = rows.Average(row => Errors[row]);
        return Context.IsClassification ? 1 - error : error;
    }

    /// <summary>Returns the mean error of the best constant prediction for some rows.</summary>
    public double ErrorOfConstant(int[] rows)
    {
        var targets = Array.ConvertAll(rows, row => Targets[row]);
        var constant = Context.IsClassification
            ? targets.CountBy(target => target).MaxBy(label => label.Value).Key
            : OrderStatistics.LowerQuantile(targets, Context.Quantile ?? 0.5);
        return targets.Average(target => ErrorOf(constant, target));
    }

    /// <summary>Returns the 95% interval of <see cref="MainMetric"/> for some rows; null if they are too few.</summary>
    public ConfidenceInterval? MainInterval(int[] rows)
    {
        var groups = Dependence.Groups is { } all ? Array.ConvertAll(rows, row => all[row]) : null;
        var reported = new Dictionary<string, double> { [MainMetric] = MainScore(rows) };
        return Accumulate(rows)
            .ComputeIntervals(new MetricIntervals(new RowDependence { Groups = groups }), reported)
            .GetValueOrDefault(MainMetric);
    }

    /// <summary>Removes the metrics that need probabilities if the model returns none.</summary>
    public Dictionary<string, double> Defined(IReadOnlyDictionary<string, double> metrics) =>
        metrics
            .Where(metric =>
                Context.Predictions.Probabilities is not null
                || !NeedProbabilities.Contains(metric.Key)
            )
            .ToDictionary();

    /// <summary>Scores some rows.</summary>
    public OutputMetrics Accumulate(int[] rows)
    {
        if (!Context.IsClassification)
        {
            var numbers = new NumberMetrics(Baseline, (float?)Context.Quantile);
            foreach (var row in rows)
                numbers.Add(Predicted[row], Targets[row]);
            return numbers;
        }

        var probabilities = new float[Math.Max(2, Context.Classes.Count)];
        var classes = new CategoryMetrics(probabilities.Length, Head?.IsOrdered ?? false)
        {
            Positive = Context.PositiveClass ?? 1,
        };
        foreach (var row in rows)
        {
            for (var label = 0; label < Context.Classes.Count; label++)
                probabilities[label] = (float)Context.Predictions.ProbabilityOf(row, label);
            classes.Add(probabilities, [(int)Predicted[row]], [(int)Targets[row]]);
        }
        return classes;
    }

    public Dictionary<string, double> ScoreGroup(int[] rows) => GroupScores.MetricsOf(this, rows);

    public bool IsSevere(int[] rows) => WeakSlices.IsSevere(this, rows);

    public SliceSearch CreateSearch() => WeakSlices.CreateSearch(this);

    public BinnedColumn? GroupBy(string column)
    {
        var rows = Context.Evaluated;
        var index = rows.IndexOf(column);
        return index < 0
            ? null
            : BinnedColumn.ForGroups(rows.Schema[index], rows.Columns[index], rows.Count);
    }

    /// <summary>Returns the groups and times of some rows of the report's dataset.</summary>
    public static RowDependence FindDependence(ReportContext context, ReportRows rows)
    {
        if (context.Dataset is not { } dataset)
            return RowDependence.None;

        var columns = rows
            .Schema.Zip(rows.Columns)
            .DistinctBy(pair => pair.First.Name)
            .ToDictionary(pair => pair.First.Name, pair => pair.Second);
        var keys = new RowGroupsAndTimes();
        for (var row = 0; row < rows.Count; row++)
        {
            var key = RowKey.Of(dataset, context.Version, columns, row);
            keys.Add(key?.Group, key?.Time);
        }
        return keys.ToDependence();
    }

    /// <summary>Prefers the baseline that training stored. Without one, it is fitted to the available rows.</summary>
    private static OutputBaseline FindBaseline(ReportContext context)
    {
        var stored = TrainedOutputs.Find(context.Version, context.Output);
        var targets = context.Background.Targets;
        if (!context.IsClassification)
        {
            var fitted = context.Quantile is { } level
                ? OrderStatistics.LowerQuantile(targets, level)
                : targets.Average();
            return OutputBaseline.OfMean(stored?.BaselineValue ?? fitted);
        }

        var counts = new long[Math.Max(2, context.Classes.Count)];
        if (
            stored is { TrainingCounts.Count: > 0 }
            && stored.Classes.SequenceEqual(context.Classes.Take(stored.Classes.Count))
        )
            stored.TrainingCounts.ToArray().CopyTo(counts, 0);
        else
            foreach (var target in targets)
                counts[(int)target]++;
        return OutputBaseline.OfClasses(counts);
    }

    private double ErrorOf(double predicted, double target)
    {
        var error = predicted - target;
        if (Context.IsClassification)
            return error == 0 ? 0 : 1;
        return Context.Quantile is { } level
            ? RegressionEvaluator.PinballLoss(error, (float)level)
            : Math.Abs(error);
    }
}

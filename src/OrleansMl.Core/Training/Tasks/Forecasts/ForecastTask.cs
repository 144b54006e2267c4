using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Calendars;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Platform;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Forecasts many series with one model, which combines the methods that did best in rolling backtests.</summary>
internal sealed class ForecastTask : TableTask
{
    private const int MaxListed = 10;
    private const double LagFeatureFraction = 0.4;
    private const int DefaultIterations = 300;
    private const int DefaultMaxBin = 63;

    public static MetricInfo Mase { get; } =
        MetricInfo.Error("mase", "MASE") with
        {
            HasSteps = true,
        };

    public static MetricInfo Coverage { get; } =
        new("interval_coverage", "interval coverage")
        {
            Target = MetricTarget.Nominal,
            HasSteps = true,
        };

    public override FeatureType Type => FeatureType.Forecast;

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [Mase, Coverage, CommonMetrics.Mae, CommonMetrics.Rmse];

    public override string Baseline => "repeating the value of one season earlier";

    public override IWindowScoring Windows { get; } = new ForecastWindows();

    public override bool FitsValidationRows => true;

    private protected override IEnumerable<string> Unsupported =>
        [
            .. base.Unsupported,
            "cross_validation",
            "features",
            "time",
            "trees.early_stopping_rounds",
            "input_features.encoders",
        ];

    public override string? FindObstacle(TaskCapability capability) =>
        capability switch
        {
            TaskCapability.Explanations =>
                "a forecast, which depends on the history of a series and cannot be explained by its inputs",
            TaskCapability.RowSamples =>
                "a request covers a few series and steps, unlike any block of the dataset",
            TaskCapability.Corrections => "a forecast already follows the history of each series",
            _ => base.FindObstacle(capability),
        };

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new ForecastEvaluator(signature.Outputs[0].Name) { Horizon = signature.Horizon ?? 0 };

    internal override bool Recognizes(ModelSignature signature) => signature.Horizon is not null;

    // The time always moves on. The history and the interval are derived by the cluster, and have no reference.
    internal override bool CanDrift(ModelSignature signature, TensorSignature tensor) =>
        tensor is { Optional: false, Auxiliary: false, ContinuesTime: false }
        && tensor.Name != signature.Inputs[0].Name;

    internal override void Check(TrainingConfig config, DocumentParseContext reading)
    {
        if (config.Outputs.Count(output => output.Type == Type) > 1)
        {
            reading.ReportKey(
                "output_features",
                "a forecast has one target. If the table has one column per series, import it with --unpivot COLUMNS, and forecast 'value' with series: [series]."
            );
            return;
        }

        base.Check(config, reading);
        Require("time", "the column with each observation's date", reading);
        Require("horizon", "the number of steps to forecast", reading);

        var output = config.Outputs[0];
        if (output.Step is { } step && StepSetting.Parse(step) is null)
            reading.ReportKey(Path, "step", $"expected {StepSetting.Expected}, got '{step}'.");
        if (output.TimeZone is { } zone && !LocalClock.Exists(zone))
            reading.ReportKey(Path, "time_zone", IanaTimeZones.DescribeUnknown(zone));

        string[] keys = [.. ForecastMethods.All.Select(ForecastMethods.KeyOf)];
        foreach (var method in output.Methods.Except(keys))
            reading.ReportKey(
                Path,
                "methods",
                $"expected one of {string.Join(", ", keys)}, got '{method}'."
            );
        if (output.Seasons is [var first, var second] && first >= second)
            reading.ReportKey(
                Path,
                "seasons",
                $"expected the shorter period first, got {first} and {second}."
            );

        foreach (
            var (column, _) in ColumnsOf(output)
                .Append(output.Column)
                .CountBy(column => column)
                .Where(column => column.Value > 1)
        )
            reading.ReportKey(
                Path,
                "type",
                $"'{column}' is named twice; the target, 'time', 'series' and 'known' each need columns of their own."
            );
        foreach (
            var (i, input) in config
                .Inputs.Index()
                .Where(input => !output.Known.Contains(input.Item.Column))
        )
            reading.ReportKey(
                $"input_features[{i}]",
                "name",
                $"'{input.Column}' is not listed under 'known', so its future values would leak into the backtests. List it there only if they are known in advance."
            );
        foreach (
            var column in config.InputsExcept is null
                ? output.Known.Except(config.Inputs.Select(input => input.Column))
                : []
        )
            reading.ReportKey(
                Path,
                "known",
                $"'{column}' is not an input; add it to input_features."
            );
    }

    internal override void Check(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        DocumentParseContext reading
    )
    {
        base.Check(config, dataset, start, reading);
        var output = config.Outputs[0];
        foreach (var column in output.Time)
            CheckColumn(
                "time",
                column,
                [ColumnKind.Date, ColumnKind.Integer, ColumnKind.Text, ColumnKind.Number],
                "dates, periods or integers",
                "text"
            );
        foreach (var column in output.Series)
            CheckColumn(
                "series",
                column,
                [ColumnKind.Text, ColumnKind.Integer],
                "text or integers",
                "text"
            );
        foreach (var column in output.Known)
            CheckColumn(
                "known",
                column,
                [
                    ColumnKind.Number,
                    ColumnKind.Integer,
                    ColumnKind.Boolean,
                    ColumnKind.Text,
                    ColumnKind.Date,
                ],
                "one value per row",
                "number"
            );

        void CheckColumn(string key, string name, ColumnKind[] kinds, string expected, string kind)
        {
            if (FindColumnProblem(dataset, name, kinds, expected, kind) is { } problem)
                reading.ReportKey(Path, key, problem);
        }
    }

    internal override (
        TrainingConfig Config,
        IReadOnlyList<ChosenKey> Chosen,
        IReadOnlyList<string> Notes
    ) ListInputs(TrainingConfig config, DatasetManifest dataset, DocumentParseContext reading)
    {
        var output = config.Outputs[0];
        var columns = dataset.Schema.Select(column => column.Name).ToList();
        var (listed, chosen, notes) =
            output.Known.Count == 0
                ? (config with { InputFeatures = new() { Except = null } }, [], [])
                : ListAllBut(columns.Except(output.Known), config, dataset, reading);

        var unused = columns
            .Except([output.Column, .. ColumnsOf(output), .. config.InputsExcept ?? []])
            .ToList();
        var names =
            string.Join(", ", unused.Take(MaxListed).Select(column => $"'{column}'"))
            + (unused.Count > MaxListed ? ", …" : "");
        return unused.Count == 0
            ? (listed, chosen, notes)
            : (
                listed,
                chosen,
                [
                    .. notes,
                    $"The forecast does not read {names}. If a column's future values are known, list it under 'known' (--known). If each column is a series, import the table with --unpivot COLUMNS.",
                ]
            );
    }

    internal override HeadPlan? Plan(TrainingConfig config, PlannedColumns columns)
    {
        var output = config.Outputs[0];
        if (columns.Find(output.Column, FeatureType.Number, Path) is not { } target)
            return null;

        string[] keys = [.. output.Time, .. output.Series];
        var names = new FeatureNames([
            output.Name,
            .. config.Inputs.Select(input => input.Name),
        ]).Of(keys);

        var named = ForecastMethods
            .All.Where(method => output.Methods.Contains(ForecastMethods.KeyOf(method)))
            .ToList();
        var duplicates =
            output.Step is null || config.HasKey($"{Path}.duplicates")
                ? output.Duplicates
                : DuplicateRule.Sum;
        var gaps = output.Gaps
            ?? (config.HasCurrentDefaults ? InferGaps(output, duplicates) : GapValue.Missing);
        return new HeadPlan
        {
            Name = output.Name,
            Column = target.Name,
            Source = target.Column,
            Type = FeatureType.Number,
            Layers = [],
            Loss = LossKind.Huber,
            Task = new ForecastPlan([.. keys.Select(KeyInput)], target.Name, output.Horizon!.Value)
            {
                Interval = output.Interval,
                AdjustsSeries = true,
                HasEmpiricalIntervals = config.HasCurrentDefaults,
                Methods = named.Count > 0 ? named : [.. ForecastMethods.All],
                Seasons = output.Seasons,
                Lags = output.Lags,
                Backtests = output.Backtests,
                Gaps = gaps ?? GapValue.Missing,
                AssumesGaps = gaps is null,
                Duplicates = duplicates,
                Step = output.Step,
                TimeZone = output.TimeZone,
                ImportedTimeZone = columns.TimeZoneOf(keys[0]),
            },
        };

        TensorSignature KeyInput(string column) =>
            new()
            {
                Name = names[column],
                Column = names[column] == column ? null : column,
                Kind = columns.KindOf(column),
                Datatype = columns.KindOf(column) switch
                {
                    ColumnKind.Text => "BYTES",
                    ColumnKind.Number => "FP64",
                    _ => "INT64",
                },
                ContinuesTime = output.Time.Skip(1).Contains(column),
                Shape = [-1, 1],
            };
    }

    internal override TrainingPlan Complete(TrainingPlan plan, TrainingConfig config)
    {
        var trees = config.Trees;
        List<ChosenKey> chosen = [.. plan.Chosen];

        // Neighboring lags are so alike that fewer features and bins save most of the time, and hardly change the backtests.
        // A covariate has no such substitute, so every tree must see it.
        var fraction = plan.Model.Inputs.Count > 0 ? 1 : LagFeatureFraction;
        trees = trees with
        {
            NumIterations = Choose("num_iterations", trees.NumIterations, DefaultIterations),
            FeatureFraction = Choose("feature_fraction", trees.FeatureFraction, fraction),
            MaxBin = Choose("max_bin", trees.MaxBin, DefaultMaxBin),
        };
        return plan with
        {
            Diagnoses = false,
            Model = plan.Model with { Trees = trees },
            Chosen = chosen,
        };

        T Choose<T>(string key, T configured, T usual)
            where T : IFormattable
        {
            if (config.HasKey($"trees.{key}"))
                return configured;

            chosen.Add(
                new($"trees.{key}", usual.ToString(format: null, CultureInfo.InvariantCulture))
            );
            return usual;
        }
    }

    /// <summary>The sum of no rows is 0, and their mean is unknown. A step without rows has no known columns either, so it cannot be filled.</summary>
    private static GapValue? InferGaps(OutputFeatureConfig output, DuplicateRule duplicates) =>
        (output.Step, duplicates) switch
        {
            (not null, DuplicateRule.Sum) when output.Known.Count == 0 => GapValue.Zero,
            (not null, DuplicateRule.Mean or DuplicateRule.Last) => GapValue.Missing,
            _ => null,
        };

    private static IEnumerable<string> ColumnsOf(OutputFeatureConfig output) =>
        output.Time.Concat(output.Series).Concat(output.Known);
}

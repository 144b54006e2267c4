using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>Recommends items from a table of users, items and times.</summary>
internal sealed class RecommendationTask : TableTask
{
    private static readonly ColumnKind[] IdKinds = [ColumnKind.Text, ColumnKind.Integer];
    private static readonly ColumnKind[] TimeKinds =
    [
        ColumnKind.Date,
        ColumnKind.Integer,
        ColumnKind.Number,
    ];

    public override FeatureType Type => FeatureType.Recommendation;

    public override IReadOnlyList<MetricInfo> Metrics => RecommendationEvaluator.Metrics;

    public override string Baseline => "recent popularity";

    public override bool FitsValidationRows => true;

    internal override ITaskViewSource Views { get; } = new HistoryView($"{Path}.history");

    private protected override IEnumerable<string> Unsupported =>
        [
            $"{Path}.weight",
            "input_features",
            "features",
            "cross_validation",
            "trees",
            "half_life",
            "replay",
        ];

    public override string? FindObstacle(TaskCapability capability) =>
        capability switch
        {
            TaskCapability.Updates or TaskCapability.Withdrawals => null,
            TaskCapability.Reports =>
                "a recommender has learned all of its rows; see its run's test scores, or run 'oml model evaluate' on newer events",
            _ => base.FindObstacle(capability),
        };

    internal override IEnumerable<string> CheckPolicy(ServingPolicy policy) =>
        WithdrawnItems.Problems(policy.Withdrawn);

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new RecommendationEvaluator();

    // Every user has another history, so the inputs and the lists have no distribution to compare.
    internal override bool CanDrift(ModelSignature signature, TensorSignature tensor) => false;

    internal override RowContext? FindRowContext(
        ModelSignature signature,
        OutputFeatureConfig? output
    ) =>
        output is { User: { } user } && signature.Inputs[0].Feature?.OwnEventTime is { } time
            ? new RecommendationContext(user, time, output.Interest)
            : throw new InvalidInputException(
                "A recommender without a time column cannot be scored on a dataset, because no history would be earlier than a row. Compare the test scores of its training runs instead."
            );

    internal override void Check(TrainingConfig config, DocumentParseContext reading)
    {
        base.Check(config, reading);
        Require("user", "the column that identifies a user or a session", reading);
        var output = config.Outputs[0];
        if (output.Interest is { } interest && interest.Min is null == (interest.Values.Count == 0))
            reading.ReportKey(Path, "interest", "expected exactly one of 'min' and 'values'.");
        string?[] columns = [output.Column, output.User, config.Time, output.Interest?.Column];
        foreach (
            var (column, _) in columns
                .OfType<string>()
                .CountBy(name => name)
                .Where(name => name.Value > 1)
        )
            reading.ReportKey(
                Path,
                "type",
                $"'{column}' is named twice; the item, 'user', 'time' and 'interest' each need a column of their own."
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
        CheckColumn(Path, "column", output.Column, IdKinds, "text or integers", "text");
        CheckColumn(Path, "user", output.User!, IdKinds, "text or integers", "text");
        if (TimeOf(config, dataset) is { } time)
            CheckColumn("", "time", time, TimeKinds, "dates or numbers", "date");
        else if (output.Topic is not null)
            reading.ReportKey(
                Path,
                "topic",
                "new events need a time column. Add 'time: COLUMN', or remove this setting."
            );
        if (output.Interest is { Min: not null } threshold)
            CheckColumn(
                Path,
                "interest",
                threshold.Column,
                [ColumnKind.Number, ColumnKind.Integer, ColumnKind.Boolean],
                "numbers",
                "number"
            );
        else if (output.Interest is { } interest)
            CheckColumn(Path, "interest", interest.Column, IdKinds, "text or integers", "text");

        if (
            start?.Plan.Heads is [{ Task: RecommendationPlan earlier } head]
            && Describe(head.Column, earlier.User, earlier.Time, earlier.Interest) is var expected
            && Describe(output.Column, output.User!, TimeOf(config, dataset), output.Interest)
                is var received
            && expected != received
        )
            reading.ReportKey(
                "",
                "start_from",
                $"{start.Version} counted {expected}, but this run counts {received}. Remove start_from and 'rows: new' to train on all rows."
            );

        void CheckColumn(
            string path,
            string key,
            string name,
            ColumnKind[] kinds,
            string expected,
            string kind
        )
        {
            if (FindColumnProblem(dataset, name, kinds, expected, kind) is { } problem)
                reading.ReportKey(path, key, problem);
        }
    }

    internal override (
        TrainingConfig Config,
        IReadOnlyList<ChosenKey> Chosen,
        IReadOnlyList<string> Notes
    ) ListInputs(TrainingConfig config, DatasetManifest dataset, DocumentParseContext reading) =>
        (config, [], []);

    internal override HeadPlan? Plan(TrainingConfig config, PlannedColumns columns)
    {
        var output = config.Outputs[0];
        if (columns.Find(output.Column, FeatureType.Category, Path) is not { } items)
            return null;

        return new HeadPlan
        {
            Name = output.Name,
            Column = items.Name,
            Source = items.Column,
            Type = Type,
            Layers = [],
            Loss = LossKind.InGraph,
            Task = new RecommendationPlan(output.User!, TimeOf(config, columns.Manifest))
            {
                HasIntegerItems = items.Kind is ColumnKind.Integer,
                Repeats = output.Repeats,
                Interest = output.Interest,
                History = output.History,
            },
        };
    }

    internal override TrainingPlan Complete(TrainingPlan plan, TrainingConfig config) =>
        plan with
        {
            Diagnoses = false,
        };

    /// <summary>Returns the configured time column, or else that of the dataset's split.</summary>
    internal static string? TimeOf(TrainingConfig config, DatasetManifest dataset) =>
        config.Time ?? dataset.Splits.Time;

    private static string Describe(
        string item,
        string user,
        string? time,
        InterestCondition? interest
    ) =>
        $"'{item}' per '{user}'{(time is null ? "" : $" by '{time}'")}{(interest is null ? "" : $" where {interest}")}";
}

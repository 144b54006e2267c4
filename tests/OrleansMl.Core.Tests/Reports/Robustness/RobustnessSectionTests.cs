using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Robustness;
using OrleansMl.Core.Tests.Monitoring;

namespace OrleansMl.Core.Tests.Reports.Robustness;

public sealed class RobustnessSectionTests
{
    private const int Count = 200;

    private static readonly ReportRows Table = Rows(
        (
            new() { Name = "income", Kind = ColumnKind.Number },
            new() { Numbers = Column(row => (double)row) }
        ),
        (
            new() { Name = "debts", Kind = ColumnKind.Integer },
            new() { Integers = Column(row => row * 7L % 50) }
        ),
        (
            new() { Name = "town", Kind = ColumnKind.Text },
            new() { Texts = Column<string?>(row => row % 2 == 0 ? "Oslo" : "Bern") }
        )
    );

    // The standard deviations are 57.7 and 14.4, so ε = 0.1 allows 5.77 of income and 1 debt.
    private static readonly double IncomeRadius = 0.1 * Math.Sqrt(((Count * Count) - 1) / 12.0);

    [Fact]
    public void The_query_attack_finds_the_worst_case_of_a_linear_classifier()
    {
        var section = Write(Table, new Model(Logit, isClassifier: true));

        var surviving = Enumerable
            .Range(0, Count)
            .Count(row => Logit(Table, row) > 0 ? Extreme(row, -1) > 0 : Extreme(row, 1) <= 0);
        Assert.InRange(surviving, 1, Count - 10);
        Assert.Equal((double)surviving / Count, Metric(section, "query_accuracy"), 1e-9);
        Assert.Equal(1, Metric(section, "edit_accuracy"));
        Assert.Equal(4, section.Tables.Single(table => table.Name == "query_examples").Rows.Count);
    }

    [Fact]
    public void A_regression_gets_its_worst_absolute_error()
    {
        var section = Write(Table, new Model(Logit, isClassifier: false));

        var expected = Enumerable
            .Range(0, Count)
            .Average(row => Extreme(row, 1) - Logit(Table, row));
        Assert.Equal(0, Metric(section, "clean_mae"));
        Assert.InRange(Metric(section, "query_mae"), expected - 1e-9, (IncomeRadius + 2) / 10);
    }

    [Fact]
    public void Attacks_send_only_values_within_their_range_and_known_categories()
    {
        var model = new Model(Logit, isClassifier: true);
        var context = Context(Table, model, isFull: true);

        new AttackAnalysis(
            context,
            AttackedFeature.Of(context),
            new SectionWriter("robustness")
        ).Write();

        var sent = ReportRows.Concat(model.Seen);
        Assert.True(sent.Count > 10_000);
        for (var i = 0; i < sent.Count; i++)
        {
            var row = sent.RowNumbers[i];
            var radius = (2 * IncomeRadius) + 1e-9;
            Assert.InRange(
                sent.Columns[0].Numbers![i],
                Math.Max(0, row - radius),
                Math.Min(Count - 1, row + radius)
            );
            Assert.InRange(
                sent.Columns[1].Integers![i],
                Math.Max(0, (row * 7 % 50) - 2),
                Math.Min(49, (row * 7 % 50) + 2)
            );
            Assert.True(sent.Columns[2].Texts![i] is "Oslo" or "Bern");
        }
    }

    [Fact]
    public void The_edit_attack_finds_the_word_that_a_prediction_depends_on()
    {
        var texts = Column<string?>(row =>
            row % 4 == 0 ? $"parcel {row} arrived broken" : $"parcel {row} arrived early"
        );
        var rows = Rows((new() { Name = "text", Kind = ColumnKind.Text }, new() { Texts = texts }));

        var section = Write(
            rows,
            new Model(
                (sent, row) => sent.Columns[0].Texts![row]?.Contains("broken") is true ? 3 : -3,
                true
            )
        );

        Assert.Equal(0.75, Metric(section, "edit_accuracy"), 1e-9);
        Assert.StartsWith(
            "'broken' removed",
            section.Tables[0].Rows[0][^1].Text,
            StringComparison.Ordinal
        );
        Assert.InRange(Metric(section, "typo_accuracy"), 0.9, 0.99);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void A_query_attack_that_beats_PGD_is_reported_as_masked_gradients(
        double pgdError,
        bool isMasked
    )
    {
        var context = Context(Table, new Model(Logit, isClassifier: true), isFull: true);
        var writer = new SectionWriter("robustness");

        new RobustnessSection().Write(
            context with
            {
                Worker = new Worker(pgdError),
                NetworkObstacle = null,
            },
            writer
        );

        Assert.Equal(isMasked, writer.Findings.Any(finding => finding.Code == "masked_gradients"));
        Assert.Equal(
            !isMasked,
            writer.Findings.Any(finding => finding.Code == "adversarially_fragile")
        );
        Assert.Equal(1 - pgdError, Metric(writer.Build(), "pgd_accuracy"));
    }

    [Fact]
    public void A_corruption_that_the_model_rejects_is_skipped_with_the_reason()
    {
        var section = Write(
            Table,
            new Model(
                (rows, row) =>
                    rows.Columns[2].Texts![row] is null
                        ? throw new InvalidInputException("'town' is missing.")
                        : Logit(rows, row),
                true
            )
        );

        Assert.Contains(
            "Skipped missing values: the model rejects rows with this corruption. 'town' is missing.",
            section.Notes
        );
        Assert.InRange(Metric(section, "noise_accuracy"), 0.8, 0.99);
    }

    [Theory]
    [InlineData("pixel_noise", 30, 50, 0.9, 1)]
    [InlineData("blur", 1, 30, 0.05, 0.9)]
    [InlineData("brightness", 76, 77, 1, 1)]
    [InlineData("contrast", 10, 16, 1, 1)]
    [InlineData("shift", 40, 70, 0.1, 0.4)]
    [InlineData("occlusion", 45, 70, 0.19, 0.21)]
    public void Each_image_corruption_changes_only_its_own_row_and_by_its_level(
        string name,
        double leastRms,
        double mostRms,
        double leastShare,
        double mostShare
    )
    {
        var image = new AttackedFeature(
            0,
            new()
            {
                Name = "image",
                Kind = ColumnKind.Image,
                Shape = [20, 30, 3],
            },
            FeatureRole.Image
        );
        byte[] original =
        [
            .. Enumerable
                .Range(0, 3 * image.Width)
                .Select(i => (byte)((i % 90 < 45) ^ (i % 1_800 < 900) ? 100 : 150)),
        ];
        var column = new ColumnBatch { Pixels = [.. original] };
        var corruption = ImageCorruptions.All.Single(corruption => corruption.Name == name);
        var random = new Updates.Numbers.SplitMix64(1);

        corruption.Apply(image, column, 1, corruption.Levels[^1], ref random);

        var changes = column
            .Pixels.Zip(original, (a, b) => (double)a - b)
            .Chunk(image.Width)
            .ToList();
        Assert.All(changes[0].Concat(changes[2]), change => Assert.Equal(0, change));
        Assert.InRange(Math.Sqrt(changes[1].Average(change => change * change)), leastRms, mostRms);
        Assert.InRange(changes[1].Average(change => change == 0 ? 0.0 : 1), leastShare, mostShare);
    }

    private static double Logit(ReportRows rows, int row) =>
        (rows.Columns[0].Numbers![row] - (2 * rows.Columns[1].Integers![row]) - 50.5) / 10;

    private static double Extreme(int row, int direction) =>
        (
            Math.Clamp(row + (direction * IncomeRadius), 0, Count - 1)
            - (2 * Math.Clamp((row * 7 % 50) - direction, 0, 49))
            - 50.5
        ) / 10;

    private static T[] Column<T>(Func<int, T> value) =>
        [.. Enumerable.Range(0, Count).Select(value)];

    private static ReportRows Rows(params (DatasetColumn Column, ColumnBatch Values)[] columns) =>
        new()
        {
            Schema = [.. columns.Select(column => column.Column)],
            Columns = [.. columns.Select(column => column.Values)],
            Targets = new double[Count],
            RowNumbers = Column(row => (long)row),
        };

    /// <summary>Returns a report on rows whose targets are the model's own predictions.</summary>
    private static ReportContext Context(ReportRows rows, Model model, bool isFull)
    {
        var predictions = model.Predict(rows);
        return new ReportContext
        {
            Version = WatchWorld.Version,
            Model = model,
            Options = new() { Model = "m", Full = isFull },
            PredictionBudget = 2_000_000,
            Features = rows.Schema,
            Classes = predictions.ClassCount > 0 ? ["no", "yes"] : [],
            Evaluated = rows with { Targets = predictions.Values },
            Predictions = predictions,
            NetworkObstacle = "it has no gradients",
        };
    }

    private static ReportSection Write(ReportRows rows, Model model)
    {
        var writer = new SectionWriter("robustness");
        new RobustnessSection().Write(Context(rows, model, isFull: false), writer);
        return writer.Build();
    }

    private static double Metric(ReportSection section, string name) =>
        section.Metrics.Single(metric => metric.Name == name).Value;

    private sealed class Model(Func<ReportRows, int, double> logit, bool isClassifier)
        : IReportModel
    {
        public List<ReportRows> Seen { get; } = [];

        public ReportPredictions Predict(ReportRows rows)
        {
            Seen.Add(rows);
            double[] logits = [.. Enumerable.Range(0, rows.Count).Select(row => logit(rows, row))];
            return isClassifier
                ? new(
                    [.. logits.Select(value => value > 0 ? 1.0 : 0)],
                    [
                        .. logits.SelectMany(value =>
                            new[] { 1 / (1 + Math.Exp(value)), 1 / (1 + Math.Exp(-value)) }
                        ),
                    ],
                    2
                )
                : new(logits, null, 0);
        }

        public IReadOnlyList<InferenceTensor> Encode(ReportRows rows) =>
            throw new NotSupportedException();

        public ReportPredictions Predict(IReadOnlyList<InferenceTensor> inputs) =>
            throw new NotSupportedException();
    }

    private sealed class Worker(double error) : IReportWorker
    {
        public TResult Run<TRequest, TResult>(string analysis, TRequest request)
        {
            var attack = Assert.IsType<GradientAttackRequest>(request);
            double[][] errors =
            [
                .. attack.Strengths.Select(_ =>
                    Enumerable.Repeat(error, attack.Rows.Count).ToArray()
                ),
            ];
            return (TResult)(object)new GradientAttackResult(errors, errors);
        }
    }
}

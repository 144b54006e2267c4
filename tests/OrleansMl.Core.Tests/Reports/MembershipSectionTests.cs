using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Membership;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Tests.Reports;

public sealed class MembershipSectionTests
{
    private const int Members = 4_000;

    [Fact]
    public void A_model_that_memorized_its_rows_is_reported_with_a_bound_on_epsilon()
    {
        var writer = Write(Context(errorOf: row => row < Members ? 0.1 : 1));

        Assert.Equal("membership_inference", writer.Findings.Single().Code);
        Assert.Equal(0.95, Metric(writer, "membership_auc")!.Value, 0.02);
        Assert.InRange(Metric(writer, "epsilon_lower_bound")!.Value, 2, 10);
        Assert.NotNull(Metric(writer, "membership_tpr_01pct"));
    }

    [Theory]
    [InlineData(0.5, true)]
    [InlineData(8, false)]
    public void A_bound_above_the_promised_epsilon_is_a_critical_finding(
        double epsilon,
        bool isContradicted
    )
    {
        var context = Context(errorOf: row => row < Members ? 0.1 : 1);
        var promise = new PrivacyGuarantee
        {
            Epsilon = epsilon,
            Delta = 1e-5,
            NoiseMultiplier = 1,
            SamplingRate = 0.1,
            Steps = 1,
            ClipNorm = 1,
        };

        var writer = Write(
            context with
            {
                Version = context.Version with { Lineage = new() { Privacy = promise } },
            }
        );

        Assert.Equal(
            isContradicted,
            writer.Findings.Any(finding => finding.Severity is FindingSeverity.Critical)
        );
    }

    [Fact]
    public void A_fine_tuned_version_skips_the_shadow_models()
    {
        const string Config =
            "{ model: m, dataset: rows, start_from: m@1, input_features: all, output_features: [{ name: y, type: binary }] }";
        var context = Context(errorOf: _ => 1);

        var writer = Write(
            context with
            {
                Version = context.Version with { Lineage = new() { Config = Config } },
            }
        );

        Assert.Contains("this fine-tuned version", string.Join(' ', writer.Build().Notes));
    }

    [Fact]
    public void Slow_drift_in_a_split_by_time_is_not_mistaken_for_membership()
    {
        var context = Context(errorOf: row => 1 + (row / 5_000.0));
        var manifest = new DatasetManifest
        {
            Id = new("d", 1),
            Schema = [],
            Shards = [],
            Statistics = [],
            Rows = 0,
            Bytes = 0,
            Splits = new SplitPolicy { Time = "a" },
        };

        var byTime = Write(context with { Dataset = manifest });

        Assert.NotEmpty(Write(context).Findings);
        Assert.Empty(byTime.Findings);
        Assert.Null(Metric(byTime, "epsilon_lower_bound"));
        Assert.Contains(byTime.Build().Notes, note =>
            note.Contains("at least 1,000 held-out rows", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Copies_of_held_out_rows_count_on_neither_side()
    {
        var context = Context(errorOf: _ => 1);
        var overlap = new TrainingWarning
        {
            Code = TrainingWarningCodes.TrainTestOverlap,
            Message = "",
        };
        var evaluated = ReportRows.Concat([context.Evaluated, context.Training.Take([0, 1, 2])]);

        var writer = Write(
            context with
            {
                Version = context.Version with { Warnings = [overlap] },
                Evaluated = evaluated,
                Predictions = context.Model.Predict(evaluated),
            }
        );

        Assert.Equal(3, writer.Build().Data.Single().Rows.Min(row => row[0].Number));
    }

    /// <summary>The column a is the row's number, and the model predicts 0 for a target that is uniform up to the row's error.</summary>
    private static ReportContext Context(Func<int, double> errorOf)
    {
        var random = new SplitMix64(1);
        return new ExplainedModel((_, _, _) => 0).Context(
            ExplainedModel.Rows(0, Members, Row),
            ExplainedModel.Rows(Members, 1_000, Row)
        );

        (double, double, double, double) Row(int row) =>
            (row, 0, 0, errorOf(row) * random.NextDouble());
    }

    private static SectionWriter Write(ReportContext context)
    {
        var writer = new SectionWriter("privacy");
        new MembershipSection().Write(context, writer);
        return writer;
    }

    private static double? Metric(SectionWriter writer, string name) =>
        writer.Build().Metrics.FirstOrDefault(metric => metric.Name == name)?.Value;
}

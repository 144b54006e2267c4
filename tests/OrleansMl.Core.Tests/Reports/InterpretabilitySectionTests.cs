using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Tests.Reports;

public sealed class InterpretabilitySectionTests
{
    [Fact]
    public void Importance_SHAP_values_and_partial_dependence_follow_the_models_formula()
    {
        var (context, writer) = Write((a, b, _) => a + (2 * b), noise: 1);
        var section = writer.Build();

        // Shuffling a uniform column with the weight w adds w² / 6 to the squared error.
        var importance = section.Tables.Single().Rows;
        Assert.Equal(["b", "a", "c"], importance.Select(row => row[0].Text));
        Assert.Equal(4.0 / 6, importance[0][3].Number!.Value, 0.08);
        Assert.Equal(1.0 / 6, importance[1][3].Number!.Value, 0.04);

        var b = context
            .Training.Columns[1]
            .Numbers!.Concat(context.Evaluated.Columns[1].Numbers!)
            .ToArray();
        var mean = section.Data[1].Rows.Average(row => b[(int)row[0].Number!]);
        Assert.All(section.Data[0].Rows, row =>
            Assert.Equal(2 * (b[(int)row[0].Number!] - mean), row[4].Number!.Value, 1e-9)
        );

        var curve = section.Charts.Single(chart => chart.XLabel == "b").Series.Single();
        Assert.Equal(2, (curve.Y[^1] - curve.Y[0]) / (curve.X[^1] - curve.X[0]), 1e-9);
        var exported = section.Data.Single(table => table.Name == "partial_dependence").Rows;
        Assert.Equal(
            curve.Y,
            exported.Where(row => row[0].Text == "b").Select(row => row[3].Number!.Value)
        );
        Assert.StartsWith(
            "The model makes almost no use of 'c' ",
            writer.Findings.Single().Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(0.01, "possible_leak")]
    [InlineData(1, "dominant_feature")]
    public void A_dominant_column_is_a_possible_leak_only_if_the_model_is_nearly_perfect(
        double noise,
        string code
    )
    {
        var (_, writer) = Write((a, b, c) => a + (0.05 * (b + c)), noise);

        Assert.Equal(code, writer.Findings.Single().Code);
        Assert.Contains("'a'", writer.Findings[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_column_that_sets_only_the_spread_is_important_to_a_quantile()
    {
        var random = new SplitMix64(1);
        var context = new ExplainedModel((a, _, _) => 0.8 * a).Context(
            ExplainedModel.Rows(0, 300, Row),
            ExplainedModel.Rows(300, 1_000, Row)
        );
        var writer = new SectionWriter("interpretability");

        new InterpretabilitySection([]).Write(context with { Quantile = 0.9 }, writer);

        // Shuffling the column leaves the squared error unchanged.
        var importance = writer.Build().Tables.Single();
        Assert.Contains("pinball loss", importance.Description, StringComparison.Ordinal);
        Assert.Equal(0.029, importance.Rows[0][3].Number!.Value, 0.012);

        (double, double, double, double) Row(int _)
        {
            var a = random.NextDouble();
            return (a, 0, 0, a * ((2 * random.NextDouble()) - 1));
        }
    }

    [Fact]
    public void A_column_that_is_nearly_always_zero_gets_a_partial_dependence_plot()
    {
        var context = new ExplainedModel((a, b, _) => a + b).Context(
            ExplainedModel.Rows(0, 300, Row),
            ExplainedModel.Rows(300, 1_000, Row)
        );
        var writer = new SectionWriter("interpretability");

        new InterpretabilitySection([]).Write(context, writer);

        var curve = writer.Build().Charts.Single(chart => chart.XLabel == "a").Series.Single();
        Assert.Equal(0, curve.X[0]);
        Assert.InRange(curve.X.Count, 10, 12);

        static (double, double, double, double) Row(int row) =>
            (row % 40 == 0 ? row : 0, row % 7, 0, 0);
    }

    [Fact]
    public void Partial_dependence_on_a_small_budget_keeps_its_rows_and_states_its_sampling_error()
    {
        var (context, _) = Write((a, b, _) => a + (2 * b), noise: 1);
        var writer = new SectionWriter("interpretability");

        new InterpretabilitySection([]).Write(context with { PredictionBudget = 16_384 }, writer);

        var section = writer.Build();
        var description = section.Charts.Single(chart => chart.XLabel == "b").Description;
        Assert.Contains("over 102 of the", description, StringComparison.Ordinal);
        Assert.Contains("sampling error is up to ±", description, StringComparison.Ordinal);

        // With b fixed, the prediction varies like the uniform column a.
        var exported = section.Data.Single(table => table.Name == "partial_dependence").Rows;
        var margin = exported.First(row => row[0].Text == "b")[5].Number!.Value;
        Assert.Equal(1.96 * Math.Sqrt((1 - 0.102) / 12 / 102), margin, 0.01);
    }

    [Fact]
    public void The_reported_outputs_classes_are_explained_even_if_one_is_never_predicted()
    {
        var rows = ExplainedModel.Rows(0, 20, row => (row, 0, 0, 0));
        var model = new ExplainedModel((_, _, _) => 0);
        var context = model.Context(rows, rows) with
        {
            Model = new FirstOfFourClasses(model),
            Classes = ["low", "mid", "high", "typo"],
            ModelClassCount = 3,
        };

        Assert.Equal(3, new ExplainedSample(context).Served[0].Length);
    }

    private static (ReportContext, SectionWriter) Write(
        Func<double, double, double, double> formula,
        double noise
    )
    {
        var random = new SplitMix64(1);
        var context = new ExplainedModel(formula).Context(
            ExplainedModel.Rows(0, 300, Row),
            ExplainedModel.Rows(300, 1_000, Row)
        );
        var writer = new SectionWriter("interpretability");
        new InterpretabilitySection([]).Write(context, writer);
        return (context, writer);

        (double, double, double, double) Row(int _)
        {
            var (a, b, c) = (random.NextDouble(), random.NextDouble(), random.NextDouble());
            return (a, b, c, formula(a, b, c) + (noise * (random.NextDouble() - 0.5)));
        }
    }

    private sealed class FirstOfFourClasses(ExplainedModel zero) : IReportModel
    {
        public IReadOnlyList<InferenceTensor> Encode(ReportRows rows) => zero.Encode(rows);

        public ReportPredictions Predict(ReportRows rows) => Predict(Encode(rows));

        public ReportPredictions Predict(IReadOnlyList<InferenceTensor> inputs) =>
            zero.Predict(inputs) with
            {
                ClassCount = 4,
            };
    }
}

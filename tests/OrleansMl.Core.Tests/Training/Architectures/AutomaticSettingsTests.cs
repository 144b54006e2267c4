using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Tests.Training.Architectures;

/// <summary>Tests the defaults that are inferred from the data.</summary>
public sealed class AutomaticSettingsTests
{
    private const string Smallest = """
        model: m # a comment
        dataset: d
        input_features:
          - { name: size, type: number }
          - { name: city, type: category }
        output_features: [{ name: price, type: number }]
        """;

    [Fact]
    public void The_minimal_configuration_is_resolved_and_round_trips_when_written_out()
    {
        var plan = TrainingPlanner.Plan(Smallest, Data(1000));

        Assert.Equal(OptimizerKind.Newton, plan.Trainer.Optimizer.Kind);
        Assert.Equal([new OneHotLayer(3)], plan.Model.Inputs[1].Encoder);
        var written = CompletedConfiguration.Write(
            TrainingConfigParser.Parse(Smallest),
            Data(1000)
        );
        Assert.Contains("{ name: city, type: category, encoder: { type: one_hot } }", written);
        Assert.Contains("optimizer: { type: newton, penalty: 1 }", written);
        var again = TrainingPlanner.Plan(written, Data(1000));
        Assert.Equal(plan.Trainer, again.Trainer);
        Assert.Equal(plan.Model.Inputs[1].Encoder, again.Model.Inputs[1].Encoder);
        Assert.Empty(again.Chosen);
    }

    [Fact]
    public void A_stored_linear_model_without_a_plan_gets_the_embeddings_that_it_was_trained_with()
    {
        var model = UnplannedVersions.Plan(TrainingConfigParser.Parse(Smallest), Data(1000));

        Assert.IsType<EmbeddingLayer>(model.Inputs[1].Encoder[0]);
    }

    [Theory]
    [InlineData("trainer: { epochs: 3 }")]
    [InlineData("trainer: { optimizer: { type: sgd } }")]
    [InlineData("combiner: { hidden: [8] }")]
    public void Explicit_steps_or_layers_are_respected(string more)
    {
        var plan = TrainingPlanner.Plan($"{Smallest}\n{more}", Data(1000));

        Assert.NotEqual(OptimizerKind.Newton, plan.Trainer.Optimizer.Kind);
        Assert.IsType<EmbeddingLayer>(plan.Model.Inputs[1].Encoder[0]);
    }

    [Fact]
    public void Small_datasets_get_more_epochs_and_large_ones_the_default()
    {
        var yaml = Smallest + "\ncombiner: { hidden: [8] }";

        var few = TrainingPlanner.Plan(yaml, Data(120)).Trainer;
        var many = TrainingPlanner.Plan(yaml, Data(60_000)).Trainer;

        Assert.True(120 / few.BatchSize * few.Epochs >= 2_000, few.ToString());
        Assert.NotNull(few.EarlyStopping);
        Assert.Equal(new TrainerConfig(), many);
    }

    [Theory]
    [InlineData("trainer: { epochs: 10 }")]
    [InlineData("combiner: { hidden: [8] }\ntrainer: { schedule: { warmup_steps: 5 } }")]
    public void Small_table_defaults_are_written_out(string more)
    {
        var config = TrainingConfigParser.Parse($"{Smallest}\n{more}");

        var current = TrainingPlanner.Plan(config, Data(300)).Trainer;
        var written = TrainingPlanner.Plan(
            CompletedConfiguration.Write(config, Data(300)),
            Data(300)
        );

        Assert.Equal(ScheduleKind.Cosine, current.Schedule.Kind);
        Assert.Equal(current, written.Trainer);
    }

    [Theory]
    [InlineData("trainer: { optimizer: { learning_rate: 0.02 } }", 300)]
    [InlineData("trainer: { optimizer: { type: sgd } }", 300)]
    [InlineData("combiner: { hidden: [8] }", 1_000)]
    public void Small_table_defaults_leave_other_configurations_alone(string more, int rows)
    {
        var trainer = TrainingPlanner.Plan($"{Smallest}\n{more}", Data(rows)).Trainer;

        Assert.Equal(new TrainerConfig().Schedule, trainer.Schedule);
        Assert.Equal(new OptimizerConfig().WeightDecay, trainer.Optimizer.WeightDecay);
    }

    [Fact]
    public void Newton_is_rejected_for_what_it_can_not_solve()
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            TrainingPlanner.Plan(
                Smallest + "\ncombiner: { hidden: [8] }\ntrainer: { optimizer: { type: newton } }",
                Data(1000)
            )
        );

        Assert.Contains("newton optimizer supports only linear and logistic models", error.Message);
    }

    [Theory]
    [InlineData(ColumnKind.Number, 0, 500, 100, "FP32")]
    [InlineData(ColumnKind.Integer, 1_000, 16_000_000, 1e6, "FP32")]
    [InlineData(ColumnKind.Integer, 1_700_000_000, 1_700_003_600, 1_000, "FP64")]
    [InlineData(ColumnKind.Number, 1_000_000, 1_000_001, 0.25, "FP64")]
    [InlineData(ColumnKind.Integer, 9_007_199_254_740_993, 9_007_199_254_741_993, 230, "INT64")]
    [InlineData(ColumnKind.Integer, 2_000_000_000, 2_000_000_000, 0, "FP32")]
    public void Numeric_inputs_get_the_precision_that_their_column_needs(
        ColumnKind kind,
        double minimum,
        double maximum,
        double deviation,
        string datatype
    )
    {
        var size = Manifests.Number(
            "size",
            (minimum + maximum) / 2,
            deviation,
            minimum,
            maximum,
            kind: kind
        );

        var plan = TrainingPlanner.Plan(Smallest, Data(1000, size));

        Assert.Equal(datatype, PlanSignature.Of(plan.Model).Inputs[0].Datatype);
    }

    [Fact]
    public void A_signature_lists_column_kind_and_known_values()
    {
        var yaml = Smallest.Replace("name: city", "name: town, column: city");

        var input = PlanSignature.Of(TrainingPlanner.Plan(yaml, Data(1000)).Model).Inputs[1];

        Assert.Equal(("city", ColumnKind.Text), (input.Column, input.Kind));
        Assert.Equal(["Bern", "Rom"], input.Values);
    }

    [Fact]
    public void Rows_without_a_target_and_dates_used_as_categories_are_reported()
    {
        var price = Manifests.Number("price", missing: 6);
        var city = Manifests.Values("city", ColumnKind.Date, ("2024-01-15", 1), ("2024-01-16", 1));

        var notes = TrainingPlanner
            .Plan(Smallest, Manifests.Of("d", 1000, 100, Manifests.Number("size"), city, price))
            .Notes;

        Assert.Contains(
            "6 of 1,100 rows have a missing value in 'price' and were excluded.",
            notes
        );
        Assert.Contains(notes, note =>
            note.StartsWith("'city' contains dates", StringComparison.Ordinal)
            && note.EndsWith("use type: date.", StringComparison.Ordinal)
        );
    }

    private static DatasetManifest Data(long rows) => Data(rows, Manifests.Number("size"));

    private static DatasetManifest Data(long rows, (DatasetColumn, ColumnStatistics) size) =>
        Manifests.Of(
            "d",
            rows,
            rows / 3,
            size,
            Manifests.Values("city", ColumnKind.Text, ("Bern", 600), ("Rom", 400)),
            Manifests.Number("price")
        );
}

using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Estimators;

public sealed class DuplicateRowTests : IDisposable
{
    private const string Trees = """
        model: m
        dataset: memory
        input_features: { except: [id] }
        output_features: [{ name: won, type: binary }]
        model_type: trees
        trees: { min_data_in_leaf: 1 }

        """;

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Theory]
    [InlineData("5")]
    [InlineData("{ folds: 5, time: id }")]
    [InlineData("{ folds: 5, group: id }")]
    public void Copies_with_different_ids_do_not_validate_each_other(string folds)
    {
        var outcome = _bench.Train(
            Coins(new MemoryDataset(600)),
            $"{Trees}cross_validation: {folds}",
            _observer
        );

        Assert.InRange(Scores(outcome, "cross_validation").Metrics["accuracy"], 0.35, 0.65);
        Assert.Contains(outcome.Notes, note => note.Contains("300 duplicates"));
    }

    [Fact]
    public void Copies_of_test_rows_are_left_out_of_training()
    {
        var outcome = _bench.Train(Coins(new MemoryDataset(450, 0, 150)), Trees, _observer);

        Assert.Equal(300, Scores(outcome, "train").Examples);
        Assert.Equal(150, Scores(outcome, "test").Examples);
        Assert.InRange(Scores(outcome, "test").Metrics["accuracy"], 0.35, 0.65);
        Assert.Contains(outcome.Notes, note =>
            note.Contains("150 rows were excluded from training")
        );
    }

    [Fact]
    public void A_table_with_few_combinations_is_validated_on_combinations_that_training_saw()
    {
        // Each of 24 combinations has a rate of its own, 10% or 90%, which the others do not reveal.
        var random = new Random(3);
        var rates = Enumerable.Range(0, 24).Select(_ => random.Next(2) == 0 ? 0.1 : 0.9).ToArray();
        var won = Enumerable
            .Range(0, 960)
            .Select(row => random.NextDouble() < rates[row % 24])
            .ToArray();
        var data = new MemoryDataset(960)
            .Integer("id", row => row)
            .Integer("sex", row => row % 2)
            .Integer("class", row => row / 2 % 4)
            .Integer("age", row => row / 8 % 3)
            .Boolean("won", row => won[row]);

        var outcome = _bench.Train(data, $"{Trees}cross_validation: 5", _observer);

        Assert.InRange(Scores(outcome, "cross_validation").Metrics["accuracy"], 0.86, 0.94);
    }

    [Fact]
    public void Orders_of_one_product_are_no_copies_even_if_they_mostly_agree()
    {
        var random = new Random(4);
        var products = Enumerable.Range(0, 2_000).Select(_ => random.Next(500)).ToArray();
        var won = Array.ConvertAll(products, product =>
            random.NextDouble() < (product % 2 == 0 ? 0.05 : 0.95)
        );
        var data = new MemoryDataset(1_600, 0, 400)
            .Integer("id", row => row)
            .Number("price", row => Math.Sin(products[row]))
            .Number("weight", row => Math.Cos(products[row]))
            .Boolean("won", row => won[row]);

        var outcome = _bench.Train(data, Trees, _observer);

        Assert.Equal(1_600, Scores(outcome, "train").Examples);
    }

    private static Evaluation Scores(TrainingOutcome outcome, string split) =>
        outcome.Evaluations.Single(evaluation => evaluation.Split == split);

    /// <summary>300 rows with random labels, and then the same rows again.</summary>
    private static MemoryDataset Coins(MemoryDataset data)
    {
        var random = new Random(1);
        var rows = Enumerable
            .Range(0, 300)
            .Select(_ => (A: random.NextDouble(), B: random.NextDouble(), Won: random.Next(2) == 1))
            .ToArray();
        return data.Integer("id", row => row)
            .Number("a", row => rows[row % 300].A)
            .Number("b", row => rows[row % 300].B)
            .Boolean("won", row => rows[row % 300].Won);
    }
}

using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Validation;

namespace OrleansMl.Core.Tests.Training.Validation;

public sealed class RowDependenceCheckTests
{
    private const int Rows = 1_000;
    private const int Entities = 50;

    [Fact]
    public void Independent_rows_raise_no_alarm_even_if_sorted_by_a_rare_target()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var rate = seed % 2 == 0 ? 0.5 : 0.005;
            var days = Enumerable
                .Range(0, Rows)
                .Select(_ => random.Next(seed % 3 == 0 ? 10 : 700))
                .ToArray();
            var shops = Enumerable.Range(0, Rows).Select(_ => random.Next(Entities)).ToArray();

            var check = Check("customer_id", row =>
                (days[row], shops[row], row < rate * Rows ? 1 : 0)
            );

            Assert.Null(check.FindTime());
            Assert.Null(check.FindGroup());
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Entities)]
    public void Random_walks_are_autocorrelated_alone_and_side_by_side(int series)
    {
        var random = new Random(1);
        var levels = new double[series];

        var check = Check("shop", row =>
            (row / series, row % series, levels[row % series] += random.NextDouble() - 0.5)
        );

        Assert.Equal("day", check.FindTime()?.Column);
    }

    [Theory]
    [InlineData("customer_id", true)]
    [InlineData("neighborhood", false)]
    public void Only_an_identifier_that_carries_the_target_is_an_entity(
        string column,
        bool isEntity
    )
    {
        var random = new Random(1);
        var levels = Enumerable.Range(0, Entities).Select(_ => random.NextDouble()).ToArray();

        var check = Check(column, row =>
            (random.Next(700), row % Entities, levels[row % Entities] + (random.NextDouble() / 2))
        );

        Assert.Null(check.FindTime());
        Assert.Equal(isEntity ? column : null, check.FindGroup()?.Column);
    }

    private static RowDependenceCheck Check(
        string entity,
        Func<int, (int Day, int Entity, double Target)> create
    )
    {
        var rows = Enumerable.Range(0, Rows).Select(create).ToArray();
        var columns = new Dictionary<string, ColumnBatch>
        {
            ["day"] = new() { Integers = [.. rows.Select(row => (long)row.Day)] },
            [entity] = new() { Texts = [.. rows.Select(row => $"name {row.Entity}")] },
            ["y"] = new() { Numbers = [.. rows.Select(row => row.Target)] },
        };
        var dataset = Manifests.Of(
            "d",
            Manifests.Number("day", kind: ColumnKind.Date),
            Manifests.Values(entity, ColumnKind.Text, ("name 0", 500), ("name 1", 500)),
            Manifests.Number("y")
        );
        var plan = TrainingPlanner.Plan(
            "{ model: m, dataset: d, input_features: all, output_features: [{ name: y, type: number }] }",
            dataset
        );
        return new RowDependenceCheck(plan.Model, dataset, knownAt: null, names =>
            [new DatasetBatch(Rows, new byte[Rows], [.. names.Select(name => columns[name])])]
        );
    }
}

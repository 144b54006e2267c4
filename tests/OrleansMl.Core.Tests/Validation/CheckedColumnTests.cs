using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Validation;

namespace OrleansMl.Core.Tests.Validation;

public sealed class CheckedColumnTests
{
    [Fact]
    public void Booleans_in_another_spelling_are_the_same_values()
    {
        var earlier = new DatasetColumn
        {
            Name = "express",
            Kind = ColumnKind.Boolean,
            TruthWords = ["no", "yes"],
        };
        var statistics = new ColumnStatistics
        {
            Column = "express",
            Count = 3,
            Values =
            [
                new ValueCount { Value = "false", Count = 2 },
                new ValueCount { Value = "true", Count = 1 },
            ],
        };
        var column = new CheckedColumn(earlier, statistics, new ColumnExpectation());
        var later = earlier with { TruthWords = ["N", "Y"] };
        var values = new ColumnBatch { Booleans = [true, false] };

        Assert.Equal("true", column.TextOf(later, values, 0));
        Assert.Equal("false", column.TextOf(later, values, 1));
    }
}

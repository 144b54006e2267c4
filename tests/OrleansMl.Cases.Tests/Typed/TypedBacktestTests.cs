using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;

namespace OrleansMl.Cases.Tests.Typed;

public sealed class TypedBacktestTests(CasesSilo silo) : TypedTest(silo)
{
    private static readonly DateTime Start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    private static readonly ModelOptions<Order, int?> Options = new()
    {
        Key = order => order.Number,
        Training = new()
        {
            Time = order => order.At,
            KnownAt = order => order.KnownAt,
            Ignore = [order => order.CustomerId],
            Windows = [new(order => order.CustomerId, Week)],
        },
    };

    [Theory]
    [InlineData("replayed-http", true)]
    [InlineData("replayed-grains", false)]
    public async Task Windows_are_read_as_of_each_row_and_nothing_is_left_behind(
        string name,
        bool isHttp
    )
    {
        var result = await (isHttp ? Http : Grains).BacktestAsync(
            Orders(),
            order => order.Earlier,
            name,
            Options,
            new()
            {
                Start = new DateTimeOffset(Start.AddDays(28)),
                Every = Week,
                Retrain = false,
            },
            Cancel
        );

        // The label is the window's count, so a window that held other rows would give errors of 1 or more.
        Assert.InRange(result.Total.Loss!.Served, 0, 0.4);
        Assert.InRange(result.Total.Loss.Constant, 1, 3);
        Assert.Null(result.Total.Loss.Retrained);
        Assert.Equal([168L, 168L], result.Periods.Select(period => period.Rows));
        Assert.Contains("below a constant", result.Verdict);
        await AssertNothingLeftAsync(name);
    }

    [Fact]
    public async Task The_rule_of_the_options_serves_first_and_is_scored()
    {
        var result = await Http.BacktestAsync(
            Orders(),
            order => order.Earlier,
            "replayed-rule",
            Options with
            {
                Rule = _ => 9,
            },
            new()
            {
                Start = DateTimeOffset.MinValue,
                Every = Week,
                Retrain = false,
            },
            Cancel
        );

        Assert.Equal(
            Math.Sqrt(Orders().Average(order => Math.Pow(order.Earlier!.Value - 9, 2))),
            result.Total.Loss!.Rule!.Value,
            1e-6
        );
        Assert.Equal((168, 0), (result.Periods[0].RuleRows, result.Periods[^1].RuleRows));
    }

    [Fact]
    public async Task Rows_that_cannot_be_replayed_give_an_error_and_are_deleted()
    {
        const string Name = "replayed-early";

        var failed = await Assert.ThrowsAsync<OrleansMlException>(() =>
            Http.BacktestAsync(
                Orders().Select(order => order with { KnownAt = order.At.AddDays(-1) }),
                order => order.Earlier,
                Name,
                Options,
                cancellationToken: Cancel
            )
        );
        var rejected = await Assert.ThrowsAsync<OrleansMlException>(() =>
            Grains.BacktestAsync(Orders(), order => order.Earlier, Name, cancellationToken: Cancel)
        );
        var invalid = await Assert.ThrowsAsync<InvalidInputException>(() =>
            Http.BacktestAsync(
                Orders(),
                order => order.Earlier,
                Name,
                Options,
                new() { Delay = Week },
                Cancel
            )
        );

        Assert.Contains("'KnownAt'", failed.Message);
        Assert.Contains("are 'At', 'KnownAt'.", rejected.Message);
        Assert.Equal("Expected either Training.KnownAt or Delay, not both.", invalid.Message);
        await AssertNothingLeftAsync(Name);
    }

    private static IEnumerable<Order> Orders()
    {
        var drawn = Draw(6 * 168, (i, random) =>
            new Order(i, random.Next(60), Start.AddHours(i), Start.AddHours(i + 24), random.Next(9))
        );
        return drawn.Select(order =>
            order with
            {
                Earlier = drawn.Count(other =>
                    other.CustomerId == order.CustomerId
                    && other.At < order.At
                    && other.At > order.At - Week
                ),
            }
        );
    }

    private async Task AssertNothingLeftAsync(string model)
    {
        string[] names =
        [
            .. await Api
                .Datasets.ListAsync(cancellationToken: Cancel)
                .Select(each => each.Name)
                .ToListAsync(Cancel),
            .. await Api
                .Models.ListAsync(cancellationToken: Cancel)
                .Select(each => each.Name)
                .ToListAsync(Cancel),
            .. await Api
                .Features.ListAsync(cancellationToken: Cancel)
                .Select(each => each.Name)
                .ToListAsync(Cancel),
        ];
        Assert.DoesNotContain(names, name => name.StartsWith(model, StringComparison.Ordinal));
    }

    public sealed record Order(
        int Number,
        int CustomerId,
        DateTime At,
        DateTime? KnownAt,
        double Total,
        int? Earlier = null
    );
}

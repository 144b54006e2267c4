using OrleansMl.Client.Typed;
using OrleansMl.Contracts;

namespace OrleansMl.Cases.Tests.Typed;

public sealed class TypedWindowTests(CasesSilo silo) : TypedTest(silo)
{
    private static readonly DateTime Start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    [Theory]
    [InlineData("windows-http", true)]
    [InlineData("windows-grains", false)]
    public async Task A_window_counts_the_history_and_each_predicted_row_once_but_never_the_row_itself(
        string name,
        bool isHttp
    )
    {
        // The label is the count itself, so a prediction shows what was counted.
        var drawn = Draw(1_500, (i, random) =>
            new Order(i, random.Next(60), Start.AddHours(i), random.Next(9))
        );
        var orders = drawn
            .Select(order =>
                order with
                {
                    Earlier = drawn.Count(other =>
                        other.CustomerId == order.CustomerId
                        && other.At < order.At
                        && other.At > order.At - Week
                    ),
                }
            )
            .ToList();
        var end = orders[^1].At;

        // Its outcome is still unknown.
        orders.Add(new(2_000, CustomerId: 77, end, Total: 5));
        var model = await (isHttp ? Http : Grains).TrainAsync(
            orders,
            order => order.Earlier,
            name,
            new()
            {
                Key = order => order.Number,
                Time = order => order.At,
                Ignore = [order => order.CustomerId, order => order.At],
                Windows =
                [
                    new(order => order.CustomerId, Week),
                    new(
                        order => order.CustomerId,
                        Week,
                        WindowAggregation.Sum,
                        order => order.Total
                    ),
                ],
            },
            Cancel
        );

        Assert.Equal(0, await PredictAsync(orders[^1]));
        var first = new Order(2_001, 77, end.AddHours(1), 5);
        Assert.Equal(1, await PredictAsync(first));
        Assert.Equal(1, await PredictAsync(first));

        var second = new Order(2_002, 77, end.AddHours(2), 5);
        var counted = await PredictAsync(second);
        while (counted == 1)
            counted = await PredictAsync(second);
        Assert.Equal(2, counted);
        Assert.Equal(0, await PredictAsync(new(2_003, 77, end.AddDays(8), 5)));

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            PredictAsync(first with { At = default })
        );
        Assert.StartsWith("Order.At of row 0 is not set", error.Message);

        var deleted = await Api.Deletion.DeleteAsync(
            new("model", name),
            new() { Force = true, Purge = true },
            Cancel
        );
        Assert.Superset(
            new HashSet<string> { "feature-view", "dataset", "topic" },
            deleted
                .Purged.Where(each => each.Name.StartsWith($"{name}-", StringComparison.Ordinal))
                .Select(each => each.Kind)
                .ToHashSet()
        );

        async Task<int?> PredictAsync(Order order) =>
            (await model.PredictAsync(order, Cancel)).Value;
    }

    [Fact]
    public async Task Each_training_serves_its_own_history_from_its_first_prediction()
    {
        // The third training returns to the rows of the first.
        foreach (var (training, count) in new[] { 5, 2, 5 }.Index())
        {
            var model = await Grains.TrainAsync(
                [
                    .. Orders(count, customer: 77),
                    .. Enumerable.Range(100, 40).SelectMany(customer => Orders(7, customer)),
                ],
                order => order.Earlier,
                "windows-replaced",
                new TrainingOptions<Order>
                {
                    Key = order => order.Number,
                    Time = order => order.At,
                    Ignore = [order => order.CustomerId, order => order.At],
                    Windows = [new(order => order.CustomerId, Week)],
                    Iterations = 100 + training,
                    AlwaysPromote = true,
                },
                Cancel
            );

            // Rows of the same time are not in each other's windows.
            var prediction = await model.PredictAsync(
                new(training, 77, Start.AddDays(1), 5),
                Cancel
            );
            Assert.Equal(count, prediction.Value);
        }

        static IEnumerable<Order> Orders(int count, int customer) =>
            Enumerable
                .Range(0, count)
                .Select(i => new Order(
                    (10 * customer) + i,
                    customer,
                    Start.AddHours(i),
                    5,
                    Earlier: i
                ));
    }

    [Fact]
    public async Task An_ignored_key_joins_a_view_and_a_changed_view_trains_again()
    {
        const string Name = "windows-joined";
        const string View = "windows-customers";
        var path = Scratch("customers.csv");
        await File.WriteAllLinesAsync(
            path,
            [
                "CustomerId,Level,Age",
                .. Enumerable.Range(0, 40).Select(i => $"{i},{i % 4},{i % 7}"),
            ],
            Cancel
        );
        await Api.Datasets.ImportAsync(View, [path], cancellationToken: Cancel);
        await SaveViewAsync("Level");
        var orders = Draw(400, (i, random) =>
            new Order(i, i % 40, Start.AddHours(i), random.Next(9), i % 4)
        );

        var first = await TrainAsync();
        Assert.Equal(
            ["Level", "Total"],
            first.Run.Spec.Data!.Inputs.Select(input => input.Column).Order()
        );
        Assert.Equal(3, (await first.PredictAsync(orders[7], Cancel)).Value);
        Assert.Equal(TrainingOutcome.Unchanged, (await TrainAsync()).Outcome);

        await SaveViewAsync("Level, Age");
        var second = await TrainAsync();
        Assert.Contains(second.Run.Spec.Data!.Inputs, input => input.Column == "Age");
        Assert.Equal(second.Run.Id, (await TrainAsync()).Run.Id);

        Task SaveViewAsync(string features) =>
            Api.Features.SaveAsync(
                View,
                $"{{ dataset: {View}, keys: [CustomerId], features: [{features}] }}",
                Cancel
            );

        Task<TrainedModel<Order, int?>> TrainAsync() =>
            Http.TrainAsync(
                orders,
                order => order.Earlier,
                Name,
                new()
                {
                    Ignore = [order => order.CustomerId, order => order.At, order => order.Number],
                    Yaml = $"time: At\nfeatures: [{View}]",
                },
                Cancel
            );
    }

    private sealed record Order(
        int Number,
        int CustomerId,
        DateTime At,
        decimal Total,
        int? Earlier = null
    );
}

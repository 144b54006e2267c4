using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Typed;

/// <summary>A first table of 90 days in which 4% of the orders come back. That is known at once, and its absence after 14 days.</summary>
public sealed class LateLabelTests(CasesSilo silo) : TypedTest(silo)
{
    private static readonly DateTime End = new(2024, 4, 1);
    private static readonly TimeSpan Wait = TimeSpan.FromDays(14);

    private static readonly IReadOnlyList<Order> Orders = Draw(3_000, (i, random) =>
    {
        var at = End.AddDays(-90 * random.NextDouble());
        bool? returned =
            random.NextDouble() < 0.04 ? true
            : at < End - Wait ? false
            : null;
        return new Order($"O{i}", $"C{i % 200}", at, random.Next(100), returned);
    });

    private static readonly List<Order> Requests =
    [
        .. Orders
            .Take(100)
            .Select(order =>
                order with
                {
                    Number = $"new {order.Number}",
                    At = order.At.AddDays(91),
                }
            ),
    ];

    [Theory]
    [InlineData("late-labels", false)]
    [InlineData("late-defaults", true)]
    public async Task Neither_the_first_model_nor_its_loop_learns_the_newest_labels_as_they_are(
        string name,
        bool hasDefault
    )
    {
        var options = new ModelOptions<Order, bool?>
        {
            Training = new()
            {
                Key = order => order.Number,
                Time = order => order.At,
                Ignore = [order => order.Customer],
                Windows = hasDefault ? [new(order => order.Customer, TimeSpan.FromDays(7))] : [],
            },
            Wait = Wait,
            DefaultOutcome = hasDefault ? false : null,
        };

        // With a default outcome, the application records only the returns.
        var table = Orders.Select(order =>
            hasDefault && order.Returned is false ? order with { Returned = null } : order
        );
        using var app = await StartAppAsync(Http, services =>
            services.AddModel(name, order => order.Returned, _ => table, options)
        );
        var model = app.Services.GetRequiredService<IPredictor<Order, bool?>>();
        await model.WaitUntilReadyAsync(Cancel);

        Assert.InRange(await MeanProbabilityAsync(model), 0.025, 0.06);

        var status = await model.RetrainAsync(Cancel);
        var copy = await Api.Datasets.GetVersionAsync(status.Dataset, null, Cancel);
        Assert.InRange(
            Orders.Count - copy.Rows,
            Orders.Count(order => order.At >= End - Wait) - 3,
            750
        );
    }

    [Theory]
    [InlineData(ModelKind.Linear)]
    [InlineData(ModelKind.Auto)]
    public async Task A_split_by_time_scores_the_latest_mature_rows_and_the_time_of_knowledge_is_no_input(
        ModelKind kind
    )
    {
        var model = await Grains.TrainAsync(
            Orders.Select(order => new KnownOrder(
                order.At,
                order.Total,
                order.Returned,
                order.Returned switch
                {
                    true => order.At,
                    false => order.At + Wait,
                    null => null,
                }
            )),
            order => order.Returned,
            $"late-{kind}".ToLowerInvariant(),
            new()
            {
                Kind = kind,
                Budget = kind is ModelKind.Auto ? TimeSpan.FromSeconds(3) : null,
                Splits = new() { Time = nameof(KnownOrder.At) },
                Time = order => order.At,
                KnownAt = order => order.SettledAt,
            },
            Cancel
        );

        var predictions = await model.PredictManyAsync(
            [.. Requests.Select(order => new KnownOrder(order.At, order.Total, null, null))],
            Cancel
        );
        Assert.InRange(predictions.Average(each => each.ProbabilityOf(true)), 0.025, 0.06);
        AssertMentions("are still arriving", model.Notes);
        var test = model.Run.Evaluations.Single(each => each.Split == "test");
        Assert.InRange(test.Examples, 200, 300);
        Assert.InRange(test.Metrics["accuracy"], 0.9, 1);
    }

    private static async Task<double> MeanProbabilityAsync(IPredictor<Order, bool?> model) =>
        (await model.PredictManyAsync(Requests, Cancel)).Average(each => each.ProbabilityOf(true));

    private sealed record Order(
        string Number,
        string Customer,
        DateTime At,
        int Total,
        bool? Returned
    );

    private sealed record KnownOrder(DateTime At, int Total, bool? Returned, DateTime? SettledAt);
}

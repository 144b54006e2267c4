using System.Linq.Expressions;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>Replays 13 weeks of a real shop through two models of <c>AddModel</c>, whose labels come late, against weekly LightGBM.</summary>
internal static class ShopBench
{
    public const string Part = "shop";

    /// <summary>The same, with a first table that says when each label was known.</summary>
    public const string KnownPart = "shop-known";

    private const string Returns = "returns";
    private const string NextOrders = "next-orders";
    private const int Days = 91;
    private const double MissCost = 12;
    private const double RuleTotal = 1_000;
    private const double MaxRatio = 1.03;

    private static readonly DateTime Start = new(2011, 3, 1);
    private static readonly TimeSpan DayLength = TimeSpan.FromSeconds(0.5);

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var peer = options.Reference is { } file
            ? JsonElement.Parse(await File.ReadAllTextAsync(file, cancellationToken))
            : await PythonPeer.RunAsync(
                options,
                "shop_lightgbm.py",
                [options.Data],
                cancellationToken
            );
        var orders = peer.GetProperty("orders")
            .Deserialize<List<ShopOrder>>(JsonSerializerOptions.Web)!;
        var table = orders
            .Where(order => order.Time < Start)
            .Select(order => order.AsOf(Start))
            .ToList();
        var isKnown = options.Only is KnownPart;

        await using var app = await TypedApp.CreateAsync(cancellationToken);
        await app.StartAsync(
            services =>
                services
                    .AddModel(
                        Returns,
                        order => order.Returned,
                        _ => table,
                        new()
                        {
                            Training = OptionsWithout(
                                order => order.NextLog,
                                isKnown ? order => order.ReturnedAt : null
                            ) with
                            {
                                Costs = new(FalsePositive: 1, FalseNegative: MissCost),
                            },
                        }
                    )
                    .AddModel(
                        NextOrders,
                        order => order.NextLog,
                        _ => table,
                        new()
                        {
                            Training = OptionsWithout(
                                order => order.Returned,
                                isKnown ? order => order.NextAt : null
                            ),
                        }
                    ),
            cancellationToken
        );
        var served = await ReplayAsync(
            app,
            orders.FindAll(order => order.Time >= Start),
            cancellationToken
        );
        return new(BenchReport.DescribeMachine(), [.. Score(served)]);
    }

    private static TrainingOptions<ShopOrder> OptionsWithout(
        Expression<Func<ShopOrder, object?>> otherLabel,
        Expression<Func<ShopOrder, object?>>? knownAt
    ) =>
        new()
        {
            Key = order => order.Id,
            Time = order => order.Time,
            KnownAt = knownAt,
            Ignore =
            [
                otherLabel,
                order => order.Customer,
                order => order.ReturnedAt,
                order => order.NextAt,
                order => order.PeerReturned,
                order => order.PeerNextLog,
            ],
            Windows =
            [
                new(order => order.Customer, TimeSpan.FromDays(30)),
                new(
                    order => order.Customer,
                    TimeSpan.FromDays(365),
                    WindowAggregation.Sum,
                    order => order.Total
                ),
                new(
                    order => order.Customer,
                    TimeSpan.FromDays(365),
                    WindowAggregation.Mean,
                    order => order.Total
                ),
            ],
        };

    private static async Task<List<Served>> ReplayAsync(
        TypedApp app,
        List<ShopOrder> orders,
        CancellationToken cancellationToken
    )
    {
        var returns = app.Get<IPredictor<ShopOrder, bool?>>();
        var next = app.Get<IPredictor<ShopOrder, double?>>();
        await returns.WaitUntilReadyAsync(cancellationToken);
        await next.WaitUntilReadyAsync(cancellationToken);
        await AwaitCyclesAsync(app, cancellationToken);

        List<Served> served = [];
        foreach (var day in Enumerable.Range(0, Days))
        {
            var date = Start.AddDays(day);
            var evening = Task.Delay(DayLength, TimeProvider.System, cancellationToken);
            if (orders.FindAll(order => order.Time.Date == date) is [_, ..] due)
            {
                var requests = due.ConvertAll(order => order.AsOf(order.Time));
                var flags = returns.PredictManyAsync(requests, cancellationToken);
                var values = next.PredictManyAsync(requests, cancellationToken);
                served.AddRange(
                    due.Zip(await flags, await values)
                        .Select(each => new Served(each.First, each.Second, each.Third))
                );
            }

            await Task.WhenAll([
                .. orders
                    .Where(order => order.ReturnedAt?.Date == date)
                    .Select(order =>
                        returns.ReportOutcomeByKeyAsync(order.Id, order.Returned, cancellationToken)
                    ),
                .. orders
                    .Where(order => order.NextAt?.Date == date)
                    .Select(order =>
                        next.ReportOutcomeByKeyAsync(order.Id, order.NextLog, cancellationToken)
                    ),
            ]);
            await evening;
            var statuses = await AwaitCyclesAsync(app, cancellationToken);
            if (day % 7 != 6)
                continue;

            var week = served.FindAll(each => each.Order.Time >= date.AddDays(-6));
            Console.WriteLine(
                $"{date:yyyy-MM-dd}: {string.Join(", ", Score(week).Select(row => $"{row.Name} {row.Ours:G4} / {row.Peer:G4}"))}"
            );
            statuses.ForEach(status =>
                Console.WriteLine($"  {status.Model}@{status.Champion}: {status.Summary}")
            );
        }
        return served;
    }

    private static async Task<List<RetrainingStatus>> AwaitCyclesAsync(
        TypedApp app,
        CancellationToken cancellationToken
    ) =>
        [
            await app.AwaitCycleAsync(Returns, cancellationToken),
            await app.AwaitCycleAsync(NextOrders, cancellationToken),
        ];

    private static IEnumerable<BenchRow> Score(List<Served> served)
    {
        yield return Compare(
            "returns",
            "log loss",
            LogLoss(each => each.Returned.ProbabilityOf(true)),
            LogLoss(each => each.Order.PeerReturned!.Value),
            MaxRatio
        );
        yield return Compare(
            "returns against the rule",
            "cost",
            Cost(each => each.Returned.Value is true),
            Cost(each => each.Order.Total > RuleTotal),
            1
        );
        yield return Compare(
            "next order",
            "RMSE",
            Rmse(each => each.NextLog.Value),
            Rmse(each => each.Order.PeerNextLog),
            MaxRatio
        );

        double LogLoss(Func<Served, double> probability) =>
            served.Average(each =>
                -Math.Log(each.Order.Returned is true ? probability(each) : 1 - probability(each))
            );

        double Cost(Func<Served, bool> flags) =>
            served.Sum(each =>
                flags(each) == each.Order.Returned ? 0
                : flags(each) ? 1
                : MissCost
            );

        double Rmse(Func<Served, double?> value) =>
            Math.Sqrt(
                served
                    .Select(each => value(each) - each.Order.NextLog)
                    .Average(error => error * error)!
                    .Value
            );

        static BenchRow Compare(string name, string unit, double ours, double peer, double limit) =>
            BenchRow.Against(name, unit, [ours], [peer], largerIsBetter: false, limit: limit);
    }

    private sealed record Served(
        ShopOrder Order,
        Prediction<bool?> Returned,
        Prediction<double?> NextLog
    );
}

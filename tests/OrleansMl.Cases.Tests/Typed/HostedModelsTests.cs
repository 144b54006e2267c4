using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Recommendations;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Cases.Tests.Typed;

/// <summary>What the registrations of one host do together: two models of a class, routing keys, and a recommender.</summary>
public sealed class HostedModelsTests(CasesSilo silo) : TypedTest(silo)
{
    private static readonly DateTime Start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private static readonly IReadOnlyList<Order> Orders = Draw(400, (i, random) =>
    {
        var km = random.Next(800);
        var late = km + random.Next(-300, 300) > 400;
        return new Order(
            i + 1,
            $"kunde-ä{i % 40}",
            km,
            late,
            Returned: random.Next(10) == 0 ? !late : late
        );
    });

    private static readonly ModelOptions<Order, bool> Options = new()
    {
        Key = order => order.Id,
        MinOutcomes = 100_000,
        Training = new() { Kind = ModelKind.Linear, Ignore = [order => order.Customer] },
    };

    [Fact]
    public async Task A_second_model_of_a_class_takes_its_label_out_of_the_first_one()
    {
        const string Returns = "hosted-returns";
        const string Late = "hosted-late";
        using (
            var alone = await StartAppAsync(Grains, services =>
                services.AddModel(Returns, order => order.Returned, _ => Orders, Options)
            )
        )
        {
            await PredictorOf(alone, Returns).WaitUntilReadyAsync(Cancel);
            Assert.Equal(["Km", "Late", "Voucher"], await InputsOfAsync(Returns));
        }

        var ml = Http;
        using (
            var both = await StartAppAsync(ml, services =>
                services
                    .AddModel(Returns, order => order.Returned, _ => Orders, Options)
                    .AddModel(Late, order => order.Late, _ => Orders, Options)
            )
        )
        {
            await PredictorOf(both, Returns).WaitUntilReadyAsync(Cancel);
            await PredictorOf(both, Late).WaitUntilReadyAsync(Cancel);
            Assert.Equal(["Km"], await InputsOfAsync(Returns));
            Assert.Equal(["Km"], await InputsOfAsync(Late));

            var once = await ml.TrainAsync(
                Orders,
                order => order.Returned,
                "hosted-once",
                Options.Training,
                Cancel
            );
            await ml.TrainAsync(
                Orders,
                order => order.Returned,
                "hosted-known",
                Options.Training with
                {
                    KnownLabels = [order => order.Late],
                },
                Cancel
            );
            AssertMentions($"computed from the label of the model '{Late}'", once.Notes);
            Assert.Equal(["Km"], await InputsOfAsync("hosted-once"));
            Assert.Equal(["Km", "Late", "Voucher"], await InputsOfAsync("hosted-known"));
        }

        // Ignoring the other label chooses the same inputs, so nothing is trained.
        var ignoring = Options with
        {
            Training = Options.Training with
            {
                Ignore = [order => order.Customer, order => order.Returned],
            },
        };
        using var explicitly = await StartAppAsync(Http, services =>
            services.AddModel<Order, bool>(Late, order => order.Late, _ => [], ignoring)
        );
        await PredictorOf(explicitly, Late).WaitUntilReadyAsync(Cancel);
    }

    [Fact]
    public async Task A_routing_key_keeps_a_customer_with_one_version_in_single_calls_batches_and_explanations()
    {
        const string Name = "hosted-split";
        using var app = await StartAppAsync(Grains, services =>
            services.AddModel(
                Name,
                order => order.Late,
                _ => Orders,
                Options with
                {
                    RoutingKey = order => order.Customer,
                }
            )
        );
        var model = PredictorOf(app, Name);
        await model.WaitUntilReadyAsync(Cancel);
        await Http.TrainAsync(
            Orders.Skip(1),
            order => order.Late,
            Name,
            Options.Training with
            {
                AlwaysPromote = true,
            },
            Cancel
        );
        var whole = await model.PredictManyAsync([.. Orders.Take(3)], Cancel);
        Assert.Equal($"{whole[0].Id}.2", whole[2].Id);

        var serving = await Api.Models.GetServingAsync(Name, Cancel);
        TrafficShare[] split =
        [
            new() { Version = "1", Weight = 1 },
            new() { Version = "2", Weight = 1 },
        ];
        await Api.Models.SetServingAsync(
            Name,
            serving.Policy with
            {
                Traffic = new() { Split = split },
            },
            cancellationToken: Cancel
        );

        var batch = await model.PredictManyAsync(Orders, Cancel);
        var versions = Orders
            .Zip(batch)
            .GroupBy(each => each.First.Customer, each => each.Second.Version)
            .ToDictionary(customer => customer.Key, customer => Assert.Single(customer.Distinct()));
        Assert.Equal([1, 2], versions.Values.Distinct().Order());

        var plain = Http.Predictor(
            Name,
            (Order order) => order.Late,
            routingKey: order => order.Customer
        );
        Assert.Equal(
            batch.Select(each => each.Version),
            (await plain.PredictManyAsync(Orders, Cancel)).Select(each => each.Version)
        );
        foreach (var (order, batched) in Orders.Zip(batch).Take(12))
        {
            var single = await plain.PredictAsync(order, Cancel);
            Assert.Equal(batched.Version, single.Version);
            Assert.Equal(batched.ProbabilityOf(true), single.ProbabilityOf(true), 1e-5);
            Assert.Equal(
                batched.Version,
                (await model.ExplainAsync(order, null, Cancel)).Prediction.Version
            );
        }
    }

    [Fact]
    public async Task A_registered_recommender_trains_once_learns_from_its_topic_and_stays_stopped()
    {
        const string Name = "hosted-shop";
        var purchases = Draw(600, (i, random) =>
            new Purchase(i % 100, $"s{(i % 2 * 20) + random.Next(20)}", Start.AddHours(i))
        );
        var release = new TaskCompletionSource();
        using var first = await StartAsync(Grains, () =>
        {
            release.Task.Wait(Cancel);
            return purchases;
        });
        using var second = await StartAsync(Http, () =>
        {
            release.Task.Wait(Cancel);
            return purchases;
        });

        // An event from before the first training counts.
        await first
            .Services.GetRequiredService<ITopic<Purchase>>()
            .PublishAsync(new(500, "s1", Start), cancellationToken: Cancel);
        release.SetResult();
        await Task.WhenAll(
            Of(first).WaitUntilReadyAsync(Cancel),
            Of(second).WaitUntilReadyAsync(Cancel)
        );

        Assert.True((await Of(second).RecommendAsync(500, null, Cancel)).Personalized);
        Assert.Equal($"{Name}-events", (await Api.Models.GetRetrainingAsync(Name, Cancel)).Topic);
        Assert.Equal(
            1,
            Assert
                .Single((await Api.Models.GetAsync(Name, Cancel)).Aliases, alias =>
                    alias.Key.StartsWith("app-", StringComparison.Ordinal)
                )
                .Value
        );

        await Api.Models.StopRetrainingAsync(Name, Cancel);
        using var restarted = await StartAsync(Http, () => []);
        await Of(restarted).WaitUntilReadyAsync(Cancel);
        Assert.Null((await Api.Models.GetRetrainingAsync(Name, Cancel)).Policy);

        static Task<IHost> StartAsync(OrleansMlContext ml, Func<IEnumerable<Purchase>> rows) =>
            StartAppAsync(ml, services =>
                services.AddRecommender(Name, each => each.Customer, each => each.Sku, _ => rows())
            );

        static IRecommender<int, string> Of(IHost app) =>
            app.Services.GetRequiredService<IRecommender<int, string>>();
    }

    private static IPredictor<Order, bool> PredictorOf(IHost app, string name) =>
        app.Services.GetRequiredKeyedService<IPredictor<Order, bool>>(name);

    private async Task<IEnumerable<string>> InputsOfAsync(string model) =>
        (await Api.Inference.DescribeAsync(model, null, Cancel))
            .Inputs.Select(input => input.Name)
            .Order(StringComparer.Ordinal);

    private sealed record Order(int Id, string Customer, int Km, bool Late, bool Returned)
    {
        public double Voucher => Late ? Km / 100.0 : 0;
    }

    private sealed record Purchase(int Customer, string Sku, DateTime At);
}

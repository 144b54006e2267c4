using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Cases.Tests.Typed;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Cases.Tests.Applications;

/// <summary>A model moves from staging to production. Staging is purged after the export, so production can use nothing of it.</summary>
public sealed class StagingTests(CasesSilo silo) : TypedTest(silo)
{
    private const int PlantedKey = 770_000_000;

    private static readonly DateTime Start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly ModelOptions<Order, double?> Options = new()
    {
        Key = order => order.Number,
        MinOutcomes = 100_000,
        Training = new()
        {
            Time = order => order.At,
            Ignore = [order => order.Customer, order => order.At],
            Windows = [new(order => order.Customer, TimeSpan.FromDays(7))],
        },
    };

    [Fact]
    public async Task An_imported_update_serves_with_its_own_windows_and_yields_only_to_a_better_version()
    {
        var bundle = await ExportAsync("staged");
        var content = await File.ReadAllTextAsync(bundle, Encoding.Latin1, Cancel);
        Assert.DoesNotContain("staged-customer", content, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"\b77000\d{4}\b", content);

        await ServeWithoutRowsAsync("shipped-empty", bundle);
        await ServeWithFewRowsAsync("shipped-few", bundle);
    }

    [Fact]
    public async Task An_import_takes_over_from_a_rule_although_it_requires_an_input_that_the_rule_does_not()
    {
        var tickets = Draw(300, (i, random) =>
            new Ticket(i % 2 == 0 ? "mail" : "phone", random.Next(9), i % 2 == 0)
        );
        using var staging = await StartAppAsync(Http, services =>
            services.AddModel("staged-tickets", ticket => ticket.IsLate, _ => tickets)
        );
        await TicketsOf(staging).WaitUntilReadyAsync(Cancel);
        var bundle = Scratch("staged-tickets.omlbundle");
        await Api.Bundles.ExportAsync("staged-tickets", "champion", bundle, Cancel);
        using var production = await StartAppAsync(Http, services =>
            services.AddModel(
                "shipped-tickets",
                (Ticket ticket) => ticket.IsLate,
                new() { Rule = _ => false }
            )
        );
        await TicketsOf(production).WaitUntilReadyAsync(Cancel);

        await Api.Bundles.ImportAsync("shipped-tickets", bundle, cancellationToken: Cancel);

        Assert.Equal(2, (await TicketsOf(production).RetrainAsync(Cancel)).Champion);
        Assert.True((await TicketsOf(production).PredictAsync(tickets[0], Cancel)).Value);

        static IPredictor<Ticket, bool> TicketsOf(IHost app) =>
            app.Services.GetRequiredService<IPredictor<Ticket, bool>>();
    }

    private static IPredictor<Order, double?> PredictorOf(IHost app) =>
        app.Services.GetRequiredService<IPredictor<Order, double?>>();

    /// <summary>Draws orders whose label is ten times the customer's orders of the last week, plus the total times a factor.</summary>
    private static List<Order> DrawOrders(string place, int count, double factor = 1)
    {
        var drawn = Draw(count, (i, random) =>
            new Order(
                PlantedKey + i,
                $"{place}-customer{random.Next(60)}",
                Start.AddHours(i),
                random.Next(20)
            )
        );
        return
        [
            .. drawn.Select(order =>
                order with
                {
                    Value =
                        (factor * order.Total)
                        + (
                            10
                            * drawn.Count(other =>
                                other.Customer == order.Customer
                                && other.At < order.At
                                && other.At > order.At.AddDays(-7)
                            )
                        ),
                }
            ),
        ];
    }

    private static async Task<RetrainingStatus> LearnAsync(
        IPredictor<Order, double?> model,
        List<Order> orders
    )
    {
        await model.PredictManyAsync(orders, Cancel);
        foreach (var some in orders.Chunk(100))
            Assert.DoesNotContain(
                false,
                await Task.WhenAll(
                    some.Select(order =>
                        model.ReportOutcomeByKeyAsync(order.Number, order.Value, Cancel)
                    )
                )
            );
        return await model.RetrainAsync(Cancel);
    }

    private async Task<IHost> StartAsync(string name, IEnumerable<Order> rows)
    {
        var app = await StartAppAsync(Http, services =>
            services.AddModel(name, (Order order) => order.Value, _ => rows, Options)
        );
        await PredictorOf(app).WaitUntilReadyAsync(Cancel);
        return app;
    }

    private async Task<string> ExportAsync(string name)
    {
        var orders = DrawOrders(name, 1_600);
        using var app = await StartAsync(name, orders[..1_400]);
        await LearnAsync(PredictorOf(app), orders[1_400..]);
        await app.StopAsync(Cancel);

        var bundle = Scratch($"{name}.omlbundle");
        await Api.Bundles.ExportAsync(name, "latest", bundle, Cancel);
        await Api.Deletion.DeleteAsync(
            new("model", name),
            new() { Force = true, Purge = true },
            Cancel
        );
        return bundle;
    }

    private async Task ServeWithoutRowsAsync(string name, string bundle)
    {
        await Api.Bundles.ImportAsync(name, bundle, cancellationToken: Cancel);
        Assert.Equal("Number", (await Api.Models.GetRetrainingAsync(name, Cancel)).Policy?.Key);

        using var app = await StartAsync(name, []);
        var model = PredictorOf(app);
        var orders = DrawOrders(name, 700, factor: 2);
        Assert.Equal(1, (await LearnAsync(model, orders[..30])).Champion);

        var status = await LearnAsync(model, orders[30..]);

        Assert.Equal(700, status.Rows);
        Assert.NotEqual(1, status.Champion);
        var next = new Order(1, orders[^1].Customer, orders[^1].At.AddHours(1), Total: 15);
        Assert.InRange(
            (await model.PredictAsync(next with { Customer = "new" }, Cancel)).Value!.Value,
            20,
            45
        );
        Assert.DoesNotContain(await Api.Models.GetAlertsAsync(name, Cancel), alert =>
            alert is { Kind: "retraining", ClearedAt: null }
        );
        await app.StopAsync(Cancel);
    }

    private async Task ServeWithFewRowsAsync(string name, string bundle)
    {
        await Api.Bundles.ImportAsync(name, bundle, cancellationToken: Cancel);
        var orders = DrawOrders(name, 80);
        var regular = Enumerable
            .Range(1, 4)
            .Select(i => new Order(i, "regular", Start.AddHours(i), Total: 10));

        using var app = await StartAsync(name, [.. regular, .. orders[..60]]);
        var model = PredictorOf(app);

        // The four orders are in production's own history.
        var predicted = await model.PredictAsync(new(5, "regular", Start.AddDays(3), 10), Cancel);
        Assert.Equal(1, predicted.Version);
        Assert.InRange(predicted.Value!.Value, 42, 58);
        Assert.Equal(1, (await LearnAsync(model, orders[60..])).Champion);
        Assert.InRange(
            (await Api.Datasets.GetVersionAsync($"{name}-outcomes", null, Cancel)).Rows,
            80,
            84
        );
        await app.StopAsync(Cancel);
    }

    private sealed record Ticket(string Channel, int Words, bool IsLate);

    private sealed record Order(
        int Number,
        string Customer,
        DateTime At,
        double Total,
        double? Value = null
    );
}

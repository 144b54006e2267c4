using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Cases.Tests.Typed;
using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Applications;

/// <summary>Orders that are open when their model is trained.</summary>
public sealed class OpenCaseTests(CasesSilo silo) : TypedTest(silo)
{
    private static readonly DateTime End = new(2024, 4, 1);

    private static readonly ModelOptions<Order, bool?> Keyed = new()
    {
        Key = order => order.Number,
        MinOutcomes = 100_000,
        Training = new() { Kind = ModelKind.Linear, Ignore = [order => order.Customer] },
    };

    private static readonly ModelOptions<Order, bool?> Changed = Keyed with
    {
        Training = Keyed.Training with { Costs = new(FalsePositive: 2) },
    };

    // One order every two hours.
    private static readonly Order[] Orders = [.. Draw(600, (i, random) =>
        {
            var km = random.Next(800);
            return new Order(
                $"O{i}",
                $"C{i % 20}",
                End.AddHours(2 * (i - 599)),
                km,
                km + random.Next(-150, 150) > 500
            );
        })];

    [Fact]
    public async Task Open_cases_accept_their_outcomes_at_once_and_are_learned_once_across_a_redeployment()
    {
        const string Name = "open-orders";
        Order[] table = [.. Orders[..500], .. Orders[500..].Select(Open)];
        using (var first = await StartAsync(Http, Name, Keyed, table))
        {
            var model = PredictorOf(first);
            await ReportAsync(model, Orders[500..530]);
            Assert.Equal(30, (await model.RetrainAsync(Cancel)).Rows);
            Assert.Equal(530, await CountRowsAsync(Name));

            await ReportAsync(model, Orders[530..540]);
            await model.PredictManyAsync(table[540..560], Cancel);
            await first.StopAsync(Cancel);
        }

        // The export is older than the reports. It has the labels of ten predicted orders that are yet to be reported.
        using var second = await StartAsync(
            Grains,
            Name,
            Changed,
            [.. table[..550], .. Orders[550..560], .. table[560..]]
        );
        var next = PredictorOf(second);
        Assert.Equal(40, (await next.RetrainAsync(Cancel)).Rows);
        Assert.Equal(550, await CountRowsAsync(Name));

        await ReportAsync(next, Orders[540..]);
        Assert.Equal(100, (await next.RetrainAsync(Cancel)).Rows);
        Assert.Equal(600, await CountRowsAsync(Name));

        Assert.False(await next.ReportOutcomeByKeyAsync("Ann-17", true, Cancel));
        Assert.False(await next.ReportOutcomeByKeyAsync("Bob-18", true, Cancel));
        Assert.Single(Warnings, line => line.Contains("'Aaa-99'", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Young_rows_are_learned_with_their_windows_once_their_time_is_complete()
    {
        const string Name = "open-young";

        // A late order is known at once, and a punctual one after ten days.
        Order[] table =
        [
            .. Orders[..480],
            .. Orders[480..].Select(order => order.Late is true ? order : Open(order)),
        ];
        var options = Keyed with
        {
            Training = Keyed.Training with
            {
                Time = order => order.At,
                Windows = [new(order => order.Customer, TimeSpan.FromDays(7))],
            },
        };
        using var app = await StartAsync(Grains, Name, options, table);
        var model = PredictorOf(app);
        Assert.Equal(0, (await model.RetrainAsync(Cancel)).Rows);

        await ReportAsync(model, Orders[480..].Where(order => order.Late is false));
        var status = await model.RetrainAsync(Cancel);

        Assert.InRange(status.Rows, 100, 150);
        Assert.Null(status.LeadOverConstant);
        var rows = await Api.Datasets.GetVersionAsync(status.Dataset, null, Cancel);
        Assert.Equal(600, rows.Rows);
        string[] complete =
        [
            nameof(Order.Late),
            .. rows
                .Schema.Where(column => column.Feature is not null)
                .Select(column => column.Name),
        ];
        Assert.Equal(2, complete.Length);
        Assert.All(
            rows.Statistics.SelectMany(split => split.Columns)
                .Where(column => complete.Contains(column.Column)),
            column => Assert.Equal(0, column.Missing)
        );
    }

    [Fact]
    public async Task A_report_replaces_the_default_outcome_of_a_training_row()
    {
        const string Name = "open-defaults";
        var options = Keyed with
        {
            Wait = TimeSpan.FromDays(5),
            DefaultOutcome = false,
            Training = Keyed.Training with { Time = order => order.At },
        };
        var silent = Orders[490..530].First(order => order.Late is false);
        using var app = await StartAsync(
            Http,
            Name,
            options,
            [.. Orders.Select(order => order.Late is true ? order : Open(order))]
        );
        var model = PredictorOf(app);
        Assert.Equal(0, (await model.RetrainAsync(Cancel)).Rows);
        var before = await CountRowsAsync(Name);

        await ReportAsync(model, [silent with { Late = true }]);

        Assert.Equal(1, (await model.RetrainAsync(Cancel)).Rows);
        Assert.Equal(before, await CountRowsAsync(Name));
    }

    private static Order Open(Order order) => order with { Late = null };

    private static async Task ReportAsync(
        IPredictor<Order, bool?> model,
        IEnumerable<Order> orders
    ) =>
        Assert.DoesNotContain(
            false,
            await Task.WhenAll(
                orders.Select(order =>
                    model.ReportOutcomeByKeyAsync(order.Number, order.Late, Cancel)
                )
            )
        );

    private static IPredictor<Order, bool?> PredictorOf(IHost app) =>
        app.Services.GetRequiredService<IPredictor<Order, bool?>>();

    private static async Task<IHost> StartAsync(
        OrleansMlContext ml,
        string name,
        ModelOptions<Order, bool?> options,
        Order[] rows
    )
    {
        var app = await StartAppAsync(ml, services =>
            services.AddModel(name, order => order.Late, _ => rows, options)
        );
        await PredictorOf(app).WaitUntilReadyAsync(Cancel);
        return app;
    }

    private async Task<long> CountRowsAsync(string model) =>
        (await Api.Datasets.GetVersionAsync($"{model}-outcomes", null, Cancel)).Rows;

    private sealed record Order(string Number, string Customer, DateTime At, int Km, bool? Late);
}

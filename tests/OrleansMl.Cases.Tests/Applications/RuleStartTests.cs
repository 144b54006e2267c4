using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Cases.Tests.Typed;
using OrleansMl.Client;
using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Applications;

public sealed class RuleStartTests(CasesSilo silo) : TypedTest(silo)
{
    private static readonly ModelOptions<Parcel, bool> Heavy = new()
    {
        Key = parcel => parcel.Number,
        Rule = parcel => parcel.Kg > 15,
        MinOutcomes = 100_000,
    };

    [Fact]
    public async Task An_application_without_rows_serves_its_rule_until_a_model_beats_it_and_then_outgrows_that_model()
    {
        const string Name = "rule-parcels";
        using var one = await StartAsync(Http, Name, Heavy);
        using var other = await StartAsync(Grains, Name, Heavy);

        // Nothing is awaited before the first request.
        var first = await ModelOf(one).PredictAsync(new("first", 10, 20, false), Cancel);
        Assert.Equal((true, PredictionSource.Rule), (first.Value, first.Source));
        Assert.InRange(first.ProbabilityOf(true), 0.5, 1);
        Assert.True(await ModelOf(other).ReportUnobservableAsync(first.Id, Cancel));
        Assert.Equal(0, (await ModelOf(other).RetrainAsync(Cancel)).Rows);

        // No parcel is fragile at first.
        var model = ModelOf(other);
        var early = Parcels(0, 1_000, parcel => parcel.Km > 500, fragile: 0);
        var predictions = await ServeAsync(model, early);
        Assert.Equal(early.Select(Heavy.Rule!), predictions.Select(each => each.Value));
        var status = await model.RetrainAsync(Cancel);
        Assert.Equal((1_000, 0), (status.Rows, status.HeldRows));
        Assert.True(status.Champion == 2, status.Summary);

        var later = Parcels(
            1_000,
            2_000,
            parcel => parcel.Km > 500 || parcel.Fragile,
            fragile: 0.05
        );
        predictions = await ServeAsync(ModelOf(one), later);
        Assert.All(predictions, each => Assert.Equal(PredictionSource.Model, each.Source));
        status = await model.RetrainAsync(Cancel);
        Assert.True(status.LeadOverRule > 0.1, status.Summary);
        Assert.True(
            (await model.PredictAsync(new("glass", 10, 1, true), Cancel)).Value,
            status.Summary
        );

        // Another rule trains nothing.
        var latest = (await Api.Models.GetAsync(Name, Cancel)).LatestVersion;
        using var restarted = await StartAsync(
            Http,
            Name,
            Heavy with
            {
                Rule = _ => throw new TimeoutException("No tariff."),
            }
        );
        await ModelOf(restarted).WaitUntilReadyAsync(Cancel);
        Assert.Equal(
            status.Champion,
            (await ModelOf(restarted).PredictAsync(early[0], Cancel)).Version
        );
        Assert.Equal(latest, (await Api.Models.GetAsync(Name, Cancel)).LatestVersion);
        AssertMentions("No tariff.", Warnings);

        // Other options are trained on the earlier outcomes.
        using var changed = await StartAsync(
            Grains,
            Name,
            Heavy with
            {
                Training = new() { Costs = new(FalseNegative: 2) },
            }
        );
        status = await ModelOf(changed).RetrainAsync(Cancel);
        var last = await ModelOf(changed).PredictAsync(early[0], Cancel);
        Assert.True(last.Source is PredictionSource.Model && last.Version > latest, status.Summary);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_rule_serves_during_the_first_training_whose_version_takes_over_only_if_it_is_better(
        bool isBetter
    )
    {
        var name = isBetter ? "rule-given-better" : "rule-given-equal";
        var release = new TaskCompletionSource();
        using var app = await StartAppAsync(Http, services => services.AddModel(
                name,
                parcel => parcel.Late,
                _ =>
                {
                    release.Task.Wait(Cancel);
                    return Parcels(
                        0,
                        1_000,
                        parcel => isBetter ? parcel.Km > 500 : parcel.Kg > 15,
                        fragile: 0.1
                    );
                },
                Heavy
            ));
        var model = ModelOf(app);
        var during = await ServeAsync(
            model,
            Parcels(1_000, 10, parcel => parcel.Kg > 15, fragile: 0)
        );
        Assert.All(during, each => Assert.Equal(PredictionSource.Rule, each.Source));

        release.SetResult();
        await model.WaitUntilReadyAsync(Cancel);

        var status = await Api.Models.GetRetrainingAsync(name, Cancel);
        Assert.True(status.Champion == (isBetter ? 2 : 1), status.Summary);
        Assert.Equal(
            1_010,
            (await Api.Datasets.GetVersionAsync(status.Dataset, null, Cancel)).Rows
        );
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_rule_that_is_added_later_replaces_a_champion_whose_decisions_cost_clearly_more()
    {
        const string Name = "rule-fallback";
        var costly = Heavy with { Training = new() { Costs = new(FalseNegative: 3) } };
        var rows = Parcels(0, 300, parcel => parcel.Km > 500, fragile: 0);
        using (var first = await StartAsync(Http, Name, costly with { Rule = null }, rows))
            await ModelOf(first).WaitUntilReadyAsync(Cancel);

        using var app = await StartAsync(Grains, Name, costly, []);
        var model = ModelOf(app);
        await model.WaitUntilReadyAsync(Cancel);
        Assert.Equal(1, (await Api.Models.GetAsync(Name, Cancel)).LatestVersion);
        await ServeAsync(model, Parcels(300, 300, parcel => parcel.Kg > 15, fragile: 0));
        var status = await model.RetrainAsync(Cancel);

        var prediction = await model.PredictAsync(new("heavy", 10, 20, false), Cancel);
        Assert.True(prediction is { Value: true, Source: PredictionSource.Rule }, status.Summary);
        await ServeAsync(model, Parcels(600, 100, parcel => parcel.Kg > 15, fragile: 0));
        Assert.Equal(status.Champion, (await model.RetrainAsync(Cancel)).Champion);
    }

    [Fact]
    public async Task A_constant_of_a_quantity_stores_windows_that_are_empty_at_first()
    {
        const string Name = "rule-windows";
        using var app = await StartAppAsync(Grains, services => services.AddModel(
                Name,
                (Visit visit) => visit.Minutes,
                new()
                {
                    Key = visit => visit.Id,
                    Rule = _ => 0.1m,
                    Interval = 0.8,
                    MinOutcomes = 100_000,
                    Training = new()
                    {
                        Time = visit => visit.At,
                        Ignore = [visit => visit.Guest],
                        Windows = [new(visit => visit.Guest, TimeSpan.FromDays(30))],
                    },
                }
            ));
        var model = app.Services.GetRequiredService<IPredictor<Visit, decimal>>();
        var start = TimeProvider.System.GetUtcNow().UtcDateTime.AddDays(-1);
        var visits = Draw(300, (i, random) =>
            new Visit(i, $"G{i % 250}", start.AddMinutes(i), i % 9, (i % 9 * 10) + random.Next(5))
        );

        Assert.All(await VisitAsync(visits.Take(250)), each => Assert.Equal(0.1m, each.Value));
        var status = await model.RetrainAsync(Cancel);
        Assert.True(status is { Champion: 2, HeldRows: 0 }, status.Summary);
        Assert.All(await VisitAsync(visits.Skip(250)), each =>
            Assert.InRange(each.Upper!.Value - each.Lower!.Value, 0, 30)
        );
        await model.RetrainAsync(Cancel);

        var rows = await Api.Datasets.GetVersionAsync(status.Dataset, null, Cancel);
        var window = Assert.Single(rows.Schema, column => column.Feature is not null).Name;
        var counts = rows
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == window)
            .ToList();
        Assert.Equal(
            (300, 1.0),
            (counts.Sum(each => each.Count), counts.Max(each => each.Maximum))
        );

        async Task<IReadOnlyList<Prediction<decimal>>> VisitAsync(IEnumerable<Visit> some)
        {
            var predictions = await model.PredictManyAsync([.. some], Cancel);
            await Task.WhenAll(
                some.Select(visit => model.ReportOutcomeByKeyAsync(visit.Id, visit.Minutes, Cancel))
            );
            return predictions;
        }
    }

    [Fact]
    public async Task A_rule_of_strings_learns_classes_that_it_never_predicts()
    {
        const string Name = "rule-tickets";
        using var app = await StartAppAsync(Http, services =>
            services.AddModel(
                Name,
                (Ticket ticket) => ticket.Team,
                new() { Rule = _ => "support", MinOutcomes = 100_000 }
            )
        );
        var model = app.Services.GetRequiredService<IPredictor<Ticket, string>>();
        string[] teams = ["support", "billing", "sales"];
        var tickets = Draw(400, (i, random) =>
            new Ticket(
                [i % 3, random.NextSingle()],
                i % 2 == 0 ? null : true,
                i == 7 ? "legal" : teams[i % 3]
            )
        );

        var predictions = await model.PredictManyAsync(tickets, Cancel);
        await Task.WhenAll(
            predictions.Zip(tickets, (each, ticket) =>
                model.ReportOutcomeAsync(each.Id, ticket.Team, Cancel)
            )
        );
        var status = await model.RetrainAsync(Cancel);

        Assert.Equal((400, 0), (status.Rows, status.HeldRows));
        Assert.True(
            (await model.PredictAsync(tickets[1], Cancel)).Value == "billing",
            status.Summary
        );
    }

    [Fact]
    public async Task Without_a_rule_and_rows_every_call_fails_with_the_fix_and_a_constant_is_logged()
    {
        var plain = Heavy with { Rule = null };
        using var empty = await StartAsync(Http, "rule-none", plain);
        await Assert.ThrowsAsync<OrleansMlException>(() =>
            ModelOf(empty).WaitUntilReadyAsync(Cancel)
        );

        // A call that waited would see a further attempt fail.
        var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
            ModelOf(empty).PredictAsync(new("first", 1, 1, false), Cancel)
        );
        AssertMentions("set Rule", [error.Message]);

        using var tiny = await StartAsync(
            Http,
            "rule-tiny",
            plain,
            Parcels(0, 20, parcel => parcel.Km > 400, fragile: 0)
        );
        var model = ModelOf(tiny);
        await model.WaitUntilReadyAsync(Cancel);
        AssertMentions("better than a constant", Warnings);
        await ServeAsync(model, Parcels(20, 400, parcel => parcel.Fragile, fragile: 0.3));
        var status = await model.RetrainAsync(Cancel);
        Assert.True(
            (await model.PredictAsync(new("glass", 10, 1, true), Cancel)).Value,
            status.Summary
        );
    }

    // A twentieth of the labels is noise.
    private static Parcel[] Parcels(int first, int count, Func<Parcel, bool> isLate, double fragile)
    {
        var random = new Random(first);
        return
        [
            .. Enumerable
                .Range(first, count)
                .Select(i => new Parcel(
                    $"P{i}",
                    random.Next(800),
                    random.Next(30),
                    random.NextDouble() < fragile
                ))
                .Select(parcel =>
                    parcel with
                    {
                        Late = isLate(parcel) ^ random.NextDouble() < 0.05,
                    }
                ),
        ];
    }

    private static async Task<IReadOnlyList<Prediction<bool>>> ServeAsync(
        IPredictor<Parcel, bool> model,
        Parcel[] parcels
    )
    {
        var predictions = await model.PredictManyAsync(parcels, Cancel);
        foreach (var some in parcels.Chunk(100))
            Assert.DoesNotContain(
                false,
                await Task.WhenAll(
                    some.Select(parcel =>
                        model.ReportOutcomeByKeyAsync(parcel.Number, parcel.Late, Cancel)
                    )
                )
            );
        return predictions;
    }

    private static IPredictor<Parcel, bool> ModelOf(IHost app) =>
        app.Services.GetRequiredService<IPredictor<Parcel, bool>>();

    private static Task<IHost> StartAsync(
        OrleansMlContext ml,
        string name,
        ModelOptions<Parcel, bool> options,
        Parcel[]? rows = null
    ) =>
        StartAppAsync(ml, services =>
            _ = rows is null
                ? services.AddModel(name, parcel => parcel.Late, options)
                : services.AddModel(name, parcel => parcel.Late, _ => rows, options)
        );

    private sealed record Parcel(string Number, int Km, double Kg, bool Fragile, bool Late = false);

    private sealed record Visit(int Id, string Guest, DateTime At, int Courses, decimal Minutes);

    private sealed record Ticket(float[] Topic, bool? IsUrgent, string Team);
}

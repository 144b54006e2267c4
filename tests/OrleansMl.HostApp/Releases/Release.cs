using System.Linq.Expressions;
using OrleansMl.Client.Typed;

namespace OrleansMl.HostApp.Releases;

/// <summary>Three releases of a shop: the second renames a property and adds one, and the third changes the label.</summary>
internal static class Release
{
    private const int TableRows = 1_000;

    public static Task RunAsync(WebApplicationBuilder builder, int number) =>
        number switch
        {
            1 => RunAsync(builder, d => new First(d.Id, d.Km, d.Late), o => o.Late, o => o.Id),
            2 => RunAsync(
                builder,
                d => new Second(d.Id, d.Km, d.Kg, d.Late),
                o => o.Late,
                o => o.Id
            ),
            _ => RunAsync(
                builder,
                d => new Third(d.Id, d.Km, d.Kg, d.VeryLate),
                o => o.VeryLate,
                o => o.Id
            ),
        };

    private static async Task RunAsync<TOrder>(
        WebApplicationBuilder builder,
        Func<Delivery, TOrder> read,
        Expression<Func<TOrder, bool>> label,
        Expression<Func<TOrder, object?>> key
    )
    {
        var settings = builder.Configuration;
        builder.UseOrleans(silo =>
            silo.ConfigureEndpoints(
                    System.Net.IPAddress.Loopback,
                    settings.GetValue<int>("SiloPort"),
                    settings.GetValue<int>("GatewayPort")
                )
                .AddOrleansMl()
                .UseOrleansMlClustering()
        );
        builder.Services.AddModel(
            "late",
            label,
            _ => Enumerable.Range(0, TableRows).Select(Delivery.Of).Select(read),
            new() { Key = key }
        );

        var app = builder.Build();
        var model = app.Services.GetRequiredService<IPredictor<TOrder, bool>>();
        var outcomeOf = label.Compile();
        app.MapOrleansMl("/ml");
        app.MapGet("/ready", (CancellationToken token) => model.WaitUntilReadyAsync(token));
        app.MapPost("/retrain", (CancellationToken token) => model.RetrainAsync(token));
        app.MapPost("/stop", app.Lifetime.StopApplication);
        app.MapPost("/orders/{id}", async (int id, CancellationToken token) =>
            (await model.PredictAsync(read(Delivery.Of(id)), token)).Id
        );
        app.MapPost(
            "/orders/{id}/delivery",
            async (int id, string? prediction, CancellationToken token) =>
            {
                var actual = outcomeOf(read(Delivery.Of(id)));
                var isCounted = prediction is null
                    ? await model.ReportOutcomeByKeyAsync(id, actual, token)
                    : await model.ReportOutcomeAsync(prediction, actual, token);
                return new { Label = actual, IsCounted = isCounted };
            }
        );
        await app.RunAsync();
    }

    private sealed record First(int Id, int Km, bool Late);

    private sealed record Second(
        int Id,
        [property: RenamedFrom("Km")] int DistanceKm,
        int Kg,
        bool Late
    );

    private sealed record Third(
        int Id,
        [property: RenamedFrom("Km")] int DistanceKm,
        int Kg,
        bool VeryLate
    );
}

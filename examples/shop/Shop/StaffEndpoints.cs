using OrleansMl.Client.Typed;

namespace Shop;

/// <summary>What the shop's staff can ask about the model.</summary>
public static class StaffEndpoints
{
    private const int BacktestDays = 90;

    public static void MapStaff(this WebApplication app)
    {
        var ml = app.Services.GetRequiredService<OrleansMlContext>();
        var lateOrders = app.Services.GetRequiredService<IPredictor<Order, bool>>();
        var staff = app.MapGroup("").RequireAuthorization(policy => policy.RequireRole(Names.Staff));

        staff.MapPost("/train", () => lateOrders.RetrainAsync());
        staff.MapGet("/orders/{id}/explanation", (int id) => lateOrders.ExplainByKeyAsync(id));
        staff.MapGet(
            "/report",
            async () => (await lateOrders.GetReportAsync(DateTimeOffset.UtcNow.AddDays(-30))).Verdict
        );
        staff.MapPost(
            "/backtest",
            async () =>
            {
                var result = await ml.BacktestAsync(
                    Enumerable.Range(0, BacktestDays).SelectMany(SampleOrders.OfDay),
                    order => order.Late,
                    Names.Model,
                    LateOrders.Options,
                    new() { Delay = TimeSpan.FromDays(1), Start = SampleOrders.Opening }
                );
                return $"{result.Verdict}\n";
            }
        );

        if (app.Environment.IsDevelopment())
            staff.MapPost("/weeks/{week}", SimulateWeekAsync);
    }

    /// <summary>Places and delivers the sample orders of a week, and says what predicted them.</summary>
    private static async Task<string> SimulateWeekAsync(
        int week,
        IGrainFactory grains,
        IPredictor<Order, bool> lateOrders
    )
    {
        List<PredictionSource> sources = [];
        foreach (var order in Enumerable.Range((week - 1) * 7, 7).SelectMany(SampleOrders.OfDay))
        {
            var grain = grains.GetGrain<IOrderGrain>(order.Id);
            sources.Add((await grain.PlaceAsync(order with { Late = false })).Source);
            await grain.DeliverAsync(order.Late);
        }

        // A real week leaves enough time for the cycles that start automatically.
        var status = await lateOrders.RetrainAsync();
        var byRule = sources.Count(source => source is PredictionSource.Rule);
        return $"The rule predicted {byRule} of {sources.Count} orders. The model has {status.Rows} rows.\n";
    }
}

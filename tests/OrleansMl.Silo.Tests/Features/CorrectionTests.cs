using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Features;

[Collection(nameof(ParcelsSilo))]
public sealed class CorrectionTests(ParcelsSilo silo)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("two-orders", "", 40.75, 2, 10.5)]
    [InlineData("declared-correction", "event_id: [day],", 30.25, 1, 30.25)]
    [InlineData("inferred-correction", "corrections: true,", 30.25, 1, 30.25)]
    public async Task A_later_row_of_the_same_day_is_a_correction_only_if_the_view_says_so(
        string name,
        string option,
        double total,
        double orders,
        double least
    )
    {
        await silo.ImportAsync(
            name,
            [
                "customer,day,booked,amount",
                "ann,2025-03-01,2025-03-01 10:00,10.5",
                "ann,2025-03-01,2025-03-01 15:00,30.25",
            ]
        );
        await silo.Client.Features.SaveAsync(
            name,
            $$"""
            { dataset: {{name}}, keys: [customer], time: day, available_at: booked, {{option}} features: [
              { name: total, value: amount, aggregation: sum },
              { name: orders, aggregation: count },
              { name: least, value: amount, aggregation: min }] }
            """,
            Token
        );
        await ParcelsSilo.UntilAsync(
            () => silo.Client.Features.GetAsync(name, cancellationToken: Token),
            view => view.Published is not null
        );

        var read = await silo.Client.Features.ReadAsync(
            [name],
            [new Dictionary<string, object?> { ["customer"] = "ann" }],
            cancellationToken: Token
        );

        Assert.Equal(
            [total, orders, least],
            read.Rows[0].Values.Select(value => value.GetDouble())
        );
    }
}

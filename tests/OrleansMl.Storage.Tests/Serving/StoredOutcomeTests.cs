using OrleansMl.Core.Outcomes.History;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving;

/// <summary>Release 0.7.0 wrote outcomes in the culture of the application that hosted the silo.</summary>
public sealed class StoredOutcomeTests(PostgresServer postgres)
    : DatabaseTest(DatabaseProvider.Sqlite, postgres)
{
    [Theory]
    [InlineData("-35.73", -35.73)]
    [InlineData("35,73", 35.73)] // de-DE
    [InlineData("1,234", 1.234)]
    [InlineData("\u22122", -2.0)] // sv-SE
    [InlineData("\u22121,5E\u221207", -1.5e-7)]
    [InlineData("\u200e\u221235\u066b73", -35.73)] // fa-IR
    [InlineData("1\u066b5E\u061c+20", 1.5e20)] // ar-SA
    [InlineData("\u200e-\u200e2.5", -2.5)] // ur-PK
    [InlineData("two", null)]
    public async Task An_outcome_is_read_with_the_reported_value_or_not_at_all(
        string stored,
        double? expected
    )
    {
        await Get<Database>()
            .RunAsync(
                "test",
                "INSERT INTO oml_quality_prediction (model, id, item, version, reference, predicted_at, value, inputs, actual, joined) VALUES ('fares', 'a', 0, 1, '', 0, '{}', '{}', @actual, 1)",
                Token,
                ("actual", stored)
            );

        var cases = await Get<IPredictionSamples>()
            .ReadCasesAsync("fares", DateTimeOffset.UnixEpoch, 1, Token);

        Assert.Equal(expected, Assert.Single(cases).Case.Label?.Number);
    }
}

using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Applications;

/// <summary>RealClassTests expects the same exceptions from a real model.</summary>
public sealed class FakePredictorTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_fake_rejects_what_a_real_model_rejects()
    {
        var fake = new FakePredictor<Row, string>(_ => "late") { Ignore = [row => row.Unused] };
        var row = new Row(double.NaN, null, [1], null);

        await Assert.ThrowsAsync<InvalidInputException>(() =>
            fake.PredictManyAsync([row, null!], Cancel)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            fake.PredictAsync(row with { Pixels = null }, Cancel)
        );
        await Assert.ThrowsAsync<OrleansMlException>(() =>
            fake.PredictAsync(row with { Km = double.PositiveInfinity }, Cancel)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            fake.ReportOutcomeAsync("order-7", "late", Cancel)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            new FakePredictor<Row, Row>(same => same).CheckAsync(Cancel)
        );
        await Assert.ThrowsAsync<OperationCanceledException>(() =>
            fake.PredictAsync(row, new CancellationToken(canceled: true))
        );
        Assert.Empty(fake.Rows);

        var prediction = await fake.PredictAsync(row, Cancel);
        await Assert.ThrowsAsync<ArgumentNullException>(() =>
            fake.ReportOutcomeAsync(prediction.Id, actual: null!, Cancel)
        );
        Assert.True(await fake.ReportOutcomeAsync(prediction.Id, "late", Cancel));
    }

    private sealed record Row(double Km, string? Zip, float[]? Pixels, float[]? Unused);
}

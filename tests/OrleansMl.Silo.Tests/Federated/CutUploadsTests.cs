namespace OrleansMl.Silo.Tests.Federated;

/// <summary>Updates whose connection breaks, at each kind of place in the file.</summary>
[Collection(nameof(SharedFederatedSilo))]
public sealed class CutUploadsTests(SharedFederatedSilo shared)
{
    private const string AnswerLost = "complete, its answer lost";

    [Fact]
    public async Task An_upload_interrupted_at_any_byte_counts_once_when_it_is_resumed_or_sent_again()
    {
        var silo = shared.Silo;
        var cuts = DeviceUpdate.Cuts(DeviceUpdate.Of(1));
        var ways = (bool[])[false, true];
        var devices = ways.Length * (cuts.Count + 1);
        var expected = await silo.RunAsync("uncut", devices);
        await silo.SubmitAsync("cut", devices);

        var number = 0;
        foreach (var asPart in ways)
        {
            foreach (var (place, bytes) in cuts)
                await SendCutAsync(silo, ++number, place, bytes, asPart);
            await SendCutAsync(silo, ++number, AnswerLost, null, asPart);
        }

        Assert.Equal(devices, number);
        Assert.Equal(expected, await silo.EndAsync("cut", devices));
    }

    private static async Task SendCutAsync(
        FederatedSilo silo,
        int number,
        string place,
        int? bytes,
        bool asPart
    )
    {
        var update = DeviceUpdate.Of(number);
        using var device = await silo.BeginAsync("cut");
        await device.BreakOffAsync(update, bytes ?? update.Length, asPart, answered: bytes is null);
        using var answer = asPart
            ? await device.ContinueAsync(update)
            : await device.SendAsync(update);
        Assert.True(
            answer.IsSuccessStatusCode,
            $"{place}, {(asPart ? "resumed" : "sent again")}: {await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)}"
        );
    }
}

using OrleansMl.Federated.Core;
using OrleansMl.Federated.Tests.Stores.Faults;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

public sealed class LedgerFaultsTests(PostgresServer postgres)
    : DatabaseTest(DatabaseProvider.Sqlite, postgres)
{
    private const int Seeds = 1_000;

    [Fact]
    public async Task Acknowledged_updates_are_there_once_and_count_once_for_their_devices_wherever_processes_die()
    {
        await Db.Get<IDeviceRegistry>()
            .RegisterManyAsync(
                [
                    .. Enumerable
                        .Range(1, FaultyRound.MostDevices)
                        .Select(device =>
                            (ReadOnlyMemory<byte>)Enumerable.Repeat((byte)device, 16).ToArray()
                        ),
                ],
                new Dictionary<string, string>(),
                Token
            );
        var (deaths, acknowledged, rejected) = (0, 0, 0);
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var round = new FaultyRound(Db.Get<Database>(), seed);
            var wrong = await round.RunAsync(Token);
            Assert.True(wrong.Count == 0, $"Seed {seed}: {string.Join("; ", wrong)}");
            deaths += round.Deaths;
            acknowledged += round.Acknowledged;
            rejected += round.Rejected;
        }

        // Otherwise the rounds would have shown nothing.
        Assert.True(deaths > Seeds, $"{deaths} processes died");
        Assert.True(acknowledged > Seeds, $"{acknowledged} updates were acknowledged");
        Assert.True(rejected > Seeds, $"{rejected} devices were refused");
    }
}

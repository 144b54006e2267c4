using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Tests.Stores;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Fleets;

public sealed class DeviceContactTests
{
    private const int Devices = 1_500;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Silent_devices_count_again_after_a_request_and_a_burst_is_written_in_parts()
    {
        var time = new FakeTimeProvider();
        var devices = new MemoryDeviceRegistry(new FaultPlan(), time);
        using var notes = new DeviceNotes(devices, time, NullLogger<DeviceNotes>.Instance);
        await devices.RegisterManyAsync(
            [
                .. Enumerable
                    .Range(1, Devices)
                    .Select(i => (ReadOnlyMemory<byte>)BitConverter.GetBytes(i)),
            ],
            new Dictionary<string, string>(),
            Token
        );

        for (var month = 0; month < 2; month++)
        {
            time.Advance(TimeSpan.FromDays(30));
            foreach (var expected in (int[])[0, 1_000])
            {
                Assert.Equal(expected, await devices.CountAsync(null, Token));
                for (var device = 1; device <= Devices; device++)
                    notes.RecordContact(device);
                time.Advance(TimeSpan.FromSeconds(1));
            }
            Assert.Equal(Devices, await devices.CountAsync(null, Token));
        }
    }
}

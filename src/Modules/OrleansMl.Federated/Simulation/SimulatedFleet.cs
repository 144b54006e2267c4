using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Federated.Simulation;

/// <summary>
/// The identities of a cluster simulation's devices, by their zero-based number. They have no secrets: the silos issue their tokens,
/// so nobody else can act as them.
/// </summary>
internal sealed class SimulatedFleet(
    string job,
    IReadOnlyList<DeviceRow> devices,
    DeviceTokens tokens,
    TimeProvider time
)
{
    private const int RegistrationBatch = 1_000;
    private const int HashBytes = 16;

    // Active secure aggregation needs keys from an authority other than the cluster.
    private const DeviceCapabilities Capabilities = ~(
        DeviceCapabilities.SecureActive | DeviceCapabilities.MeasureOnly
    );

    // Each task gets a new token, which must outlast the task's round.
    private static readonly TimeSpan TokenLifetime = TimeSpan.FromDays(31);

    public DeviceRow this[int device] => devices[device];

    /// <summary>Registers the devices, or finds those that the fleet already has.</summary>
    public static async Task<IReadOnlyList<DeviceRow>> RegisterAsync(
        IDeviceRegistry registry,
        SimulationTask task,
        string fleet,
        int count,
        CancellationToken cancellationToken
    )
    {
        var project = DeviceProjects.Of(task.Labels);
        List<DeviceRow> rows = [];
        foreach (var batch in Enumerable.Range(0, count).Chunk(RegistrationBatch))
            rows.AddRange(
                await registry.RegisterManyAsync(
                    Array.ConvertAll(batch, HashOf),
                    task.Labels,
                    cancellationToken
                )
            );
        return rows;

        // The text is longer than a device's secret, so no secret has this hash.
        ReadOnlyMemory<byte> HashOf(int device) =>
            SHA256
                .HashData(
                    Encoding.UTF8.GetBytes(
                        $"a device that the cluster simulates/{project}/{device}/{fleet}"
                    )
                )
                .AsMemory(0, HashBytes);
    }

    /// <summary>Issues a device's token.</summary>
    public static DeviceRegistered Identify(
        long number,
        int labelSet,
        DeviceTokens tokens,
        TimeProvider time
    )
    {
        var claims = new DeviceClaims(number, labelSet, time.GetUtcNow() + TokenLifetime);
        return new DeviceRegistered
        {
            Device = number,
            Token = tokens.Issue(claims),
            ExpiresAt = claims.Expires,
        };
    }

    /// <summary>Returns a device's check-in.</summary>
    public DeviceRequest RequestOf(int device) =>
        new(
            new DeviceClaims(
                devices[device].Number,
                devices[device].LabelSet,
                DateTimeOffset.MaxValue
            ),
            job,
            Capabilities
        );

    /// <summary>Issues a device's task in a round.</summary>
    public DeviceAssignment Assign(int device, RoundPlan round)
    {
        var row = devices[device];
        return new DeviceAssignment(
            device,
            Identify(row.Number, row.LabelSet, tokens, time),
            round.ToTask(tokens.IssueTask(round, row.Number), row.Number, time.GetUtcNow()),
            State: null,
            IsRepeated: false
        );
    }
}

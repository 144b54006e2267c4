using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Tests.Jobs;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>Secure rounds over silos that die.</summary>
public sealed class SecureSilosTests
{
    private const int Devices = 6;
    private const int Elements = 9;

    [Fact]
    public async Task A_silo_may_die_between_any_two_steps_and_the_sum_is_that_of_all_updates()
    {
        var start = new SafetensorsFile([
            SafetensorsTensor.Of("w", [Elements], new float[Elements]),
        ]);
        // One for each step, and one that is left.
        await using var world = await RoundsWorld.StartAsync(5, start, static spec =>
            spec with
            {
                Cohort = spec.Cohort with { Size = Devices, Quorum = Devices, Overprovision = 1 },
                Work = spec.Work with { MaxExamples = 1_000 },
                Secure = new SecureSpec(),
            }
        );
        await world.OpenAsync();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(GrainCluster.Cancel);
        var job = LookAfterLeafAsync(world, over.Token);
        MaskingDevice[] devices =
        [
            .. Enumerable
                .Range(1, Devices)
                .Select(number => new MaskingDevice(
                    () => world.Of<ISecureSteps>(0),
                    () => world.Of<IUpdateIntake>(0),
                    world.Plan,
                    number,
                    [.. Enumerable.Range(0, Elements).Select(i => JobWorld.Change(number, 1, i))]
                )),
        ];
        foreach (
            var step in (SecureStep[])
                [SecureStep.Keys, SecureStep.Shares, SecureStep.Update, SecureStep.Unmask]
        )
        {
            await Task.WhenAll(devices.Select(device => device.PrepareAsync(step)));
            foreach (var device in devices)
            {
                var answer = await device.SendAsync(step);
                Assert.True(
                    answer.Accepted || step is SecureStep.Unmask,
                    $"{step}: {answer.Error}"
                );
            }
            await world.KillHostAsync(leaf: 0);
        }

        var leaf = Assert.Single(await world.SealAsync());
        await over.CancelAsync();
        await job;

        Assert.Equal((Devices, null), (leaf.Updates, leaf.Failure));
        var expected = new long[Elements];
        foreach (var device in devices)
        {
            var levels = new ulong[Elements];
            RingQuantizer
                .Of(world.Spec.Secure!)
                .Quantize<ulong>(device.Change, device.Weight, levels);
            for (var i = 0; i < Elements; i++)
                expected[i] += (long)levels[i];
            device.Dispose();
        }
        Assert.Equal(expected, Read(world, leaf));
    }

    /// <summary>Mimics the job's once-a-second check during a round, which resumes a leaf lost with its silo.</summary>
    private static async Task LookAfterLeafAsync(
        RoundsWorld world,
        CancellationToken cancellationToken
    )
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            world.Cluster.Time.Advance(TimeSpan.FromSeconds(1));
            try
            {
                _ = world.Leaf(0).ContinueAsync();
            }
            catch (ObjectDisposedException)
            {
                // The call went through the silo that is being killed.
            }
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, cancellationToken)
                .ContinueWith(static _ => { }, TaskScheduler.Default);
        }
    }

    private static long[] Read(RoundsWorld world, LeafResult leaf)
    {
        using var folder = new RoundFolder();
        File.WriteAllBytes(folder.File("sum"), world.Files.Bytes(leaf.Sum!.Value));
        using var sum = PartialSum.Open(folder.File("sum"));
        var values = new long[sum.Elements];
        sum.Read(0, 0, values);
        return values;
    }
}

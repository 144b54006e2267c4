using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Tests.Jobs;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>Searches all of a cluster's data for leaks from a secure round.</summary>
public sealed class SecrecyTests
{
    private const int Elements = 1_000;

    /// <summary>The number of consecutive values to search for; enough to rule out accidental matches.</summary>
    private const int Values = 4;

    [Fact]
    public async Task No_grain_call_or_stored_data_contains_a_devices_update()
    {
        var (calls, stored) = (new ConcurrentQueue<byte[]>(), new ConcurrentQueue<byte[]>());
        await using var world = await JobWorld.StartAsync(
            realWork: true,
            start: new SafetensorsFile(
                [SafetensorsTensor.Of("w", [Elements], new float[Elements])],
                new Dictionary<string, string>()
            ),
            configure: services =>
                services.AddSingleton<IIncomingGrainCallFilter>(provider => new CallRecorder(
                    provider.GetRequiredService<Serializer>(),
                    calls
                ))
        );
        await world.SubmitAsync(SecureJobTests.Spec("secret"));
        using var fleet = await SecureJobTests.OpenAsync(world, "secret");
        foreach (var step in fleet.Steps)
        {
            await fleet.SendAsync(step);
            // Rows lose their content when the round is over.
            Keep(world, stored, "secret");
        }
        await world.WaitAsync("secret", FederatedJobPhase.Succeeded);
        Keep(world, stored, "secret");

        var quantizer = RingQuantizer.Of(new SecureSpec());
        foreach (var device in fleet.Devices)
        foreach (var (form, bytes) in Forms(device.Change, device.Weight, quantizer))
        {
            Assert.False(Has(calls, bytes), $"a grain got device {device.Number}'s {form}");
            Assert.False(Has(stored, bytes), $"device {device.Number}'s {form} are stored");
        }

        // Positive control: the search finds the sum, and each update of an unmasked job.
        var sum = new long[Values];
        foreach (var device in fleet.Devices)
        {
            var levels = new ulong[Values];
            quantizer.Quantize<ulong>(device.Change.AsSpan(0, Values), device.Weight, levels);
            for (var i = 0; i < Values; i++)
                sum[i] += (long)levels[i];
        }
        Assert.True(Has(stored, Bytes(sum)));
        await world.SubmitAsync(
            // One more than will arrive, so the round stays open and keeps its rows.
            JobWorld.Spec("open", spec => spec with { Cohort = spec.Cohort with { Size = 4 } })
        );
        await world.PlayAsync("open", rounds: 1);
        Keep(world, stored, "open");
        foreach (var device in fleet.Devices.Take(3))
        {
            var (_, floats) = Forms(device.Change, device.Weight, quantizer).First();
            Assert.True(Has(calls, floats));
            Assert.True(Has(stored, floats));
        }
    }

    /// <summary>An update as any part of the cluster could hold it: floats, or levels, alone or weighted.</summary>
    private static IEnumerable<(string Form, byte[] Bytes)> Forms(
        float[] change,
        long weight,
        RingQuantizer quantizer
    )
    {
        foreach (var from in (int[])[0, Elements / 2, Elements - Values])
        {
            var values = change.AsSpan(from, Values).ToArray();
            yield return ("floats", Bytes(values));
            yield return ("doubles", Bytes(Array.ConvertAll(values, value => (double)value)));
            yield return (
                "weighted floats",
                Bytes(Array.ConvertAll(values, value => value * weight))
            );
            foreach (var factor in (long[])[1, weight])
            {
                var narrow = new uint[Values];
                quantizer.Quantize<uint>(values, factor, narrow);
                yield return ($"32-bit levels times {factor}", Bytes(narrow));
                var wide = new ulong[Values];
                quantizer.Quantize<ulong>(values, factor, wide);
                yield return ($"64-bit levels times {factor}", Bytes(wide));
            }
        }
    }

    /// <summary>Ledger, messages, artifacts and grains' states as they are now.</summary>
    private static void Keep(JobWorld world, ConcurrentQueue<byte[]> seen, string job)
    {
        foreach (var update in world.Ledger.Of(job, 1))
            seen.Enqueue(update.Inline.ToArray());
        foreach (var message in world.Messages.Written)
            seen.Enqueue(message.Content.ToArray());
        foreach (var artifact in world.Files.Known)
            seen.Enqueue(world.Files.Bytes(artifact));
        foreach (var state in world.Cluster.Storage.States)
            seen.Enqueue(state);
    }

    private static bool Has(ConcurrentQueue<byte[]> seen, byte[] bytes) =>
        seen.Any(kept => kept.AsSpan().IndexOf(bytes) >= 0);

    private static byte[] Bytes<T>(T[] values)
        where T : unmanaged => MemoryMarshal.AsBytes(values.AsSpan()).ToArray();
}
